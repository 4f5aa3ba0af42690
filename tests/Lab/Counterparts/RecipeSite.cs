using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Manual;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>
/// The manual's network with 10.77.0 in place of 10.0.0: the nodes, a client, the servers s1 and s2, and a host for a CA or a mail relay.
/// Scripts run in the lab's folder, with their own /etc/hosts. They trust the CA in ca.pem, and their haactors controls their host's node.
/// </summary>
internal sealed class RecipeSite : IDisposable
{
    public const string Vip = "10.77.0.100", ClientAddress = "10.77.0.50", OtherAddress = "10.77.0.25";

    private static readonly string CondaPrograms = Path.GetFullPath("../recipes/bin", Programs.Folder);

    private readonly IDisposable _hosts;

    public RecipeSite(params string[] nodes)
    {
        Cluster = LabCluster.Named(Programs.Folder, nodes);
        _hosts = LabFixture.Hosts(
            Cluster, ("client", $"{ClientAddress}/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"), ("other", $"{OtherAddress}/24"));
        Write("hosts", $"127.0.0.1 localhost {Environment.MachineName}\n");
        Write("bin/haactors", $"#!/bin/sh\nexec {Programs.Find("haactors")} 127.0.0.1:9110 \"$@\"\n");
        Shell.Run("chmod", "+x", PathOf("bin/haactors"));
    }

    /// <summary>A script that writes mail.key and the self-signed mail.crt.</summary>
    public static string CreateMailCertificate => "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout mail.key "
        + "-subj /CN=mail.example.com -addext subjectAltName=DNS:mail.example.com -out mail.crt";

    public LabCluster Cluster { get; }

    public LabNode Node => Cluster.Nodes[0];

    /// <summary>Skips the calling test unless these files exist. A name without a folder is a program from conda-forge.</summary>
    public static void Require(params string[] files)
    {
        var missing = Array.FindAll(files, file => !File.Exists(Path.Combine(CondaPrograms, file)));
        Assert.SkipWhen(missing.Length > 0, $"needs {string.Join(", ", missing)}: ./ha test counterparts installs them");
    }

    public static string PathOf(string name) => CounterpartSite.PathOf(name);

    public static void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
    }

    /// <summary>Returns the first block of a page that has this text.</summary>
    public static string ReadBlock(string page, string language, string text) =>
        HowToPage.All.Where(each => each.Name == page).SelectMany(each => each.Blocks(language)).First(block => block.Contains(text))
            .Replace("10.0.0.", "10.77.0.");

    /// <summary>Replaces a text that must be there, so that a changed recipe cannot reach this machine's own files or services.</summary>
    public static string Adapt(string recipe, string text, string replacement)
    {
        Assert.Contains(text, recipe);
        return recipe.Replace(text, replacement);
    }

    public static void Resolve(string name, string address) => File.AppendAllText(PathOf("hosts"), $"{address} {name}\n");

    /// <summary>Runs a script that must succeed, and returns its output.</summary>
    public static string Run(string host, string script)
    {
        var (status, output, error) = Try(host, script);
        Assert.True(status == 0, $"{script}\nended with {status}:\n{output}{error}");
        return output.Trim();
    }

    public static (int Status, string Output, string Error) Try(string host, string script) =>
        Shell.TryWithin(TimeSpan.FromMinutes(5), "ip", BuildArguments(host, script));

    /// <summary>Repeats a script until it succeeds.</summary>
    public static void AwaitSuccess(string host, string script)
    {
        (int Status, string Output, string Error) last = default;
        Poll.Until(HasSucceeded, Poll.DefaultTimeout, () => $"the success of {script}\n{last.Output}{last.Error}");

        bool HasSucceeded()
        {
            last = Try(host, $"trap 'test $? = 0 || sleep 1' EXIT\n{script}");
            return last.Status == 0;
        }
    }

    /// <summary>Starts a script that ends with the lab. Its output goes to NAME.log.</summary>
    public static Process Spawn(string host, string name, string script)
    {
        Write($"{name}.log", "");
        return Shell.Start(PathOf($"{name}.log"), "ip", BuildArguments(host, script));
    }

    /// <summary>Like <see cref="Spawn"/>, and returns when the host listens on the TCP port.</summary>
    public static void Serve(string host, int port, string script)
    {
        var name = $"{host}-{port}";
        using var server = Spawn(host, name, script);
        Poll.Until(() => IsListening() || server.HasExited, Poll.DefaultTimeout, () => $"{name} listens: {CounterpartSite.LogOf(name)}");
        Assert.True(IsListening(), CounterpartSite.LogOf(name));

        bool IsListening() => Shell.Run("ss", "-N", LabNetwork.NamespaceOf(host), "-Hltn", $"sport = {port}").Length > 0;
    }

    /// <summary>Starts a web server whose pages / and /app/ are "HOST:PORT".</summary>
    public static void ServePages(string host, int port)
    {
        Write($"{host}-{port}/index.html", $"{host}:{port}\n");
        Write($"{host}-{port}/app/index.html", $"{host}:{port}\n");
        Serve(host, port, $"exec python3 -m http.server --directory {host}-{port} {port}");
    }

    /// <summary>Starts the nodes, and returns when each has a usable server in every backend.</summary>
    public void Start(string settings, Func<LabNode, string>? own = null)
    {
        if (Cluster.Nodes.Length > 1)
        {
            Cluster.CreateKey();
            settings += $"\nha.cluster.seeds = {Cluster.Seeds}\n";
        }

        Cluster.Start(settings, own);
        Cluster.Await("the servers are up", () => Cluster.Nodes.All(HasServers));

        static bool HasServers(LabNode node) =>
            node.ShowTable("lb").GroupBy(row => row["backend"]).All(servers => servers.Any(row => row["state"] == "up"));
    }

    /// <summary>Waits until exactly one running node has an address, and returns that node.</summary>
    public LabNode AwaitOwner(string vip)
    {
        LabNode[] owners = [];
        Cluster.Await($"{vip} has one owner", () =>
        {
            owners = Array.FindAll(Cluster.Nodes, node => node.IsRunning && LabSite.InterfaceAddresses(node).Contains(vip));
            return owners.Length == 1;
        });
        return owners[0];
    }

    public void Dispose()
    {
        _hosts.Dispose();
        Cluster.Dispose();
    }

    // ip netns exec gives each command its own mounts.
    private static string[] BuildArguments(string host, string script) =>
    [
        "netns", "exec", LabNetwork.NamespaceOf(host), "env", "-i", "-C", LabNetwork.StateFolder, $"HOME={LabNetwork.StateFolder}",
        $"PATH={PathOf("bin")}:/usr/sbin:/usr/bin:/sbin:/bin:{CondaPrograms}", "LANG=C.UTF-8",
        $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}",
        $"SSL_CERT_FILE={PathOf("ca.pem")}", $"CURL_CA_BUNDLE={PathOf("ca.pem")}", $"GIT_SSL_CAINFO={PathOf("ca.pem")}",
        "sh", "-ec", $"mount --bind hosts /etc/hosts\n{script}",
    ];
}
