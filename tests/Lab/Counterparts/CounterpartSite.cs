using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Two lab hosts for nodes. The first also runs the programs that <c>./ha test counterparts</c> installs.</summary>
internal sealed class CounterpartSite : IDisposable
{
    public const string Address = "10.77.0.11", SecondAddress = "10.77.0.12";

    private const string Host = "a";

    private readonly LabCluster _cluster =
        new(new LabNode(Host, Address, Programs.Folder), new LabNode("b", SecondAddress, Programs.Folder));

    private readonly IDisposable _hosts;

    public CounterpartSite() => _hosts = LabFixture.Hosts(_cluster);

    public LabNode Node => _cluster.Nodes[0];

    public LabNode SecondNode => _cluster.Nodes[1];

    public static string Installed(string program)
    {
        var path = Path.GetFullPath($"../counterparts/bin/{program}", Programs.Folder);
        Assert.SkipUnless(File.Exists(path), $"needs {path}: ./ha test counterparts installs it");
        return path;
    }

    public static string PathOf(string name) => Path.Combine(LabNetwork.StateFolder, name);

    public static string Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    /// <summary>Starts a program that ends with the lab.</summary>
    public static Process Start(string name, params string[] command) =>
        Shell.Start(Write($"{name}.log", ""), "ip", ["netns", "exec", LabNetwork.NamespaceOf(Host), .. command]);

    /// <summary>Returns the output and the errors of a program.</summary>
    public static string Run(params string[] command)
    {
        var (_, output, error) = Programs.RunIn(Host, command);
        return (output + error).Trim();
    }

    public static string LogOf(string name) => File.ReadAllText(PathOf($"{name}.log"));

    public static string Column(LabNode node, string table, string column) =>
        string.Join(' ', node.ShowTable(table).Select(row => row[column]));

    /// <param name="meanwhile">Runs after each reading.</param>
    public static void Await(string pattern, Func<string> read, Action? meanwhile = null)
    {
        var text = "";
        Poll.Until(IsMatch, Poll.DefaultTimeout, () => $"a match for {pattern} in: {text}");

        bool IsMatch()
        {
            text = read();
            meanwhile?.Invoke();
            return Regex.IsMatch(text, pattern);
        }
    }

    public void Dispose()
    {
        _hosts.Dispose();
        _cluster.Dispose();
    }
}
