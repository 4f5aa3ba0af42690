using System.CommandLine.Completions;
using HaActors.Lab.Explore;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Launch;

/// <summary>Runs a copy of <c>./ha lab</c> that only announces its build, with an <c>unshare</c> that fails as in a container.</summary>
public sealed class LabScriptTests : IDisposable
{
    private const string Building = "the build starts";

    private readonly string _checkout = Directory.CreateTempSubdirectory("ha-script").FullName;
    private readonly string _name = $"hatest{Guid.NewGuid():N}";

    public LabScriptTests()
    {
        var source = Programs.Root(AppContext.BaseDirectory);
        string Read(string file) => File.ReadAllText(Path.Combine(source, file));
        Write("ha", Read("ha"));
        Write("lab/usage.txt", Read("lab/usage.txt"));
        Write("lab/run.sh", $"build_programs() {{ say {Building}; }}; build_lab() {{ :; }}; need_sdk() {{ :; }}\n{Read("lab/run.sh")}");
        Write("tools/unshare", "#!/bin/sh\necho refused >&2; exit 1");
    }

    [Theory]
    [InlineData("--help", 0, "scenarios:")]
    [InlineData("explore --help", 0, "--seed")]
    [InlineData("down", 0, "")]
    [InlineData("tree-nodes", 2, "there is no scenario tree-nodes")]
    [InlineData("--kep", 2, "has no option --kep")]
    [InlineData("pool --seed 1", 2, "pool has no option --seed")]
    [InlineData("explore --seed=x", 2, "must be a whole number")]
    [InlineData("upgrade --from", 2, "--from needs a value")]
    [InlineData("--strict pool", 1, "pool cannot run, because this account cannot create namespaces (refused)")]
    [InlineData("exec h1 true", 1, "no lab is running")]
    public void Decides_before_it_builds(string arguments, int expectedStatus, string expectedText)
    {
        var (status, text) = Run(arguments.Split(' '));

        Assert.Contains(expectedText, text, StringComparison.Ordinal);
        Assert.DoesNotContain(Building, text, StringComparison.Ordinal);
        Assert.Equal(expectedStatus, status);
    }

    [Fact]
    public void Help_lists_the_scenarios_options_and_schedules_of_the_program()
    {
        var root = Program.CreateCommand();
        var commands = root.Subcommands.Where(command => !command.Hidden && command.Name != "down").Select(command => command.Name);
        var scenarios = root.Arguments[0].GetCompletions(CompletionContext.Empty).Select(item => item.Label);
        var help = Run("--help").Text.Split('\n');

        Assert.Equal(scenarios.Concat(commands).Order(), Section("scenarios:"));
        Assert.Equal(new ExploreCommand().Options.Select(option => option.Name).Order(), Section("options of explore:"));
        Assert.Equal(NamedSchedules.All.Keys.Order(), Section("schedules:"));

        IEnumerable<string> Section(string heading) =>
            help.SkipWhile(line => line != heading).Skip(1).TakeWhile(line => line.Length > 0).Select(line => line.Split(' ')[2]).Order();
    }

    [Fact]
    public void Kept_lab_blocks_another_until_it_is_removed()
    {
        Write("artifacts/bin/lab", "#!/bin/sh");
        Assert.Equal(0, Run("--keep").Status);

        Assert.Equal((1, "ha: a lab already exists: remove it with ./ha lab down\n"), Run());
        Assert.Equal(0, Run("down").Status);
        Assert.Equal(0, Run().Status);
    }

    [Fact]
    public void Signal_ends_and_removes_the_lab()
    {
        Write("artifacts/bin/lab", "#!/bin/sh\necho $$ >pid; kill $PPID; exec sleep 50 >/dev/null 2>&1");

        Assert.Equal(143, Run().Status);
        Assert.False(Directory.Exists($"/proc/{File.ReadAllText(Path.Combine(_checkout, "pid")).Trim()}"));
        Assert.Empty(Directory.GetDirectories("/tmp", $"{_name}-*"));
    }

    [Fact]
    public void Default_run_without_namespaces_shows_a_cluster_on_loopback_ports()
    {
        using var lab = LabFixture.Hosts(("h1", "10.77.0.11/24"));
        Write("artifacts/bin/lab", $"#!/bin/sh\nexec '{Programs.Find("lab")}' \"$@\"");
        var log = Path.Combine(_checkout, "output");

        // Not Run: on a busy machine, this takes longer than Shell.Try waits.
        using var run = Shell.Start(
            log, "ip", ["netns", "exec", LabNetwork.NamespaceOf("h1"), "timeout", "300", "env", .. BuildCommand([])]);
        run.WaitForExit();

        var text = File.ReadAllText(log);
        Assert.True(run.ExitCode == 0, text);
        Assert.Contains("were not shown, because this account cannot create namespaces (refused)", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Ordinary_user_keeps_enters_and_removes_a_lab_in_a_user_namespace()
    {
        LabFixture.Require();
        string[] nobody = ["--reuid=65534", "--regid=65534", "--clear-groups"];
        Assert.SkipWhen(Shell.Try("setpriv", [.. nobody, "unshare", "-Urnm", "mount", "-t", "sysfs", "sysfs", "/sys"]).Status != 0,
            "needs user namespaces for ordinary users");
        File.Delete(Path.Combine(_checkout, "tools/unshare"));
        Write("artifacts/bin/lab", "#!/bin/sh\necho $1; ip netns add $HA_LAB-h1");
        Shell.Run("chown", "-R", "65534:65534", _checkout);
        string RunAsNobody(params string[] arguments) => Shell.Run("setpriv", [.. nobody, "env", .. BuildCommand(arguments)]);

        try
        {
            Assert.Equal("three-nodes\n", RunAsNobody("--keep"));
            Assert.Equal($"{_name}-h1\n", RunAsNobody("exec", "h1", "ip", "netns", "identify"));
            Assert.False(File.Exists($"/run/netns/{_name}-h1"));
        }
        finally
        {
            RunAsNobody("down");
        }

        Assert.Throws<LabException>(() => RunAsNobody("exec", "h1", "true"));
    }

    public void Dispose()
    {
        Run("down");
        Directory.Delete(_checkout, recursive: true);
    }

    private (int Status, string Text) Run(params string[] arguments)
    {
        var (status, output, error) = Shell.Try("env", BuildCommand(arguments));
        return (status, output + error);
    }

    private string[] BuildCommand(string[] arguments) =>
        [$"HA_LAB={_name}", $"PATH={_checkout}/tools:/usr/bin:/bin", "LC_ALL=C", "bash", $"{_checkout}/ha", "lab", .. arguments];

    private void Write(string file, string text)
    {
        var path = Path.Combine(_checkout, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        Shell.Run("chmod", "+x", path);
    }
}
