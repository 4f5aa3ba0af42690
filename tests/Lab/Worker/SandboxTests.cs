using System.Reflection;
using System.Runtime.InteropServices;
using HaActors.Lab.Network;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Quic;
using HaActors.Net.Native.Sandbox;
using HaActors.Proxy.Sandbox;

namespace HaActors.Lab.Tests.Worker;

/// <summary>Runs <see cref="SandboxProgram"/> and its runtime from a folder that only the node's account can enter.</summary>
public sealed class SandboxTests : IDisposable
{
    private const string Everything =
        "read the key, write state, change state, use pbm, start a program, call execve, read the environment, read the memory, "
        + "signal the node, use other sockets, listen";

    private const string None = "0000000000000000", NetRaw = "0000000000002000";
    private const string Root = "setpriv --groups 4";
    private const string Ordinary = "setpriv --reuid 4321 --regid 4321 --clear-groups";
    private const string WithAmbient = $"{Ordinary} --inh-caps +net_raw,+net_admin --ambient-caps +net_raw,+net_admin";

    private readonly string _folder = Directory.CreateTempSubdirectory("ha-sandbox").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("no-landlock")]
    [Trait("Tier", "Gate")]
    public void Worker_of_root_has_its_own_account_and_cannot_act_as_the_node(string option)
    {
        var facts = Run(Root, option);

        AssertConfined(facts, may: "");
        Assert.Matches("^user (haactors_worker|nobody), no capabilities, system call filter, ", facts["sandbox"]);
        Assert.Matches(@"^([1-9]\d*)(\t\1){3}$", facts["Uid"]);
        Assert.Matches(@"^([1-9]\d*)(\t\1){3}$", facts["Gid"]);
        Assert.Equal("", facts["Groups"]);
    }

    [Theory]
    [InlineData(WithAmbient, 4321)]
    [InlineData("setpriv --bounding-set -kill", 0)]
    [InlineData("setpriv --bounding-set -setuid", 0)]
    [InlineData("setpriv --securebits +noroot --inh-caps +setuid,+setgid,+kill --ambient-caps +setuid,+setgid,+kill", 0)]
    [InlineData("unshare --map-root-user", 0)]
    public void Worker_keeps_the_account_of_a_node_that_cannot_change_it_and_is_confined_all_the_same(string node, int user)
    {
        var facts = Run(node);

        // Only Landlock can protect a file from its own account.
        AssertConfined(facts, may: Landlock.Version > 0 ? "" : "read the key");
        Assert.Equal($"{user}\t{user}\t{user}\t{user}", facts["Uid"]);
    }

    [Fact]
    public void Worker_without_root_and_Landlock_can_only_read_the_files_of_its_account()
    {
        var facts = Run(Ordinary, "no-landlock");

        AssertConfined(facts, may: "read the key");
        Assert.EndsWith("no Landlock", facts["sandbox"]);
    }

    [Theory]
    [InlineData(Root)]
    [InlineData(WithAmbient)]
    [InlineData("setpriv --bounding-set -setuid")]
    public void Worker_for_source_client_keeps_only_CAP_NET_RAW(string node)
    {
        var facts = Run(node, "transparent");

        Assert.Equal("True", facts["transparent"]);
        Assert.Contains(", CAP_NET_RAW, ", facts["sandbox"]);
        Assert.Equal([NetRaw], facts["CapPrm"].Split('|').Except([None]));
        Assert.DoesNotContain("sockets", facts["worker may"]);
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Worker_has_all_libraries_of_the_proxy_although_it_cannot_read_the_program() =>
        Assert.Equal("True", Run(Root, "load")["libraries"]);

    /// <summary>The filter's list is written by hand, and most tests of the proxy run without it.</summary>
    [Fact]
    [Trait("Tier", "Gate")]
    public void Filter_allows_the_calls_of_the_native_classes_that_the_proxy_uses()
    {
        const BindingFlags all = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static;
        Type[] classes =
        [
            typeof(Sockets), typeof(UnixSockets), typeof(DatagramBatch), typeof(Pipe), typeof(Epoll), typeof(PollSet),
            typeof(DatagramCalls), typeof(TimerFd),
        ];
        string[] onlyInNode = ["listen"];
        string[] wrappers = ["send", "recv"];

        var imported = classes.SelectMany(type => type.GetMethods(all)).Select(method => method.GetCustomAttribute<DllImportAttribute>())
            .OfType<DllImportAttribute>().Select(import => import.EntryPoint).ToList();

        Assert.Contains("sendmmsg", imported);
        Assert.Empty(imported.Except(AllowedCalls.ForProcess(1).Select(call => call.Name)).Except(onlyInNode).Except(wrappers));
    }

    private static void AssertConfined(Dictionary<string, string> facts, string may)
    {
        Assert.Equal(Everything, facts["node may"]);
        Assert.Equal(may, facts["worker may"]);
        Assert.Equal("", facts["secret"]);
        Assert.Equal("False", facts["transparent"]);
        Assert.All(["CapPrm", "CapEff", "CapAmb", "CapInh"], set => Assert.Equal(None, facts[set]));
        Assert.Equal("1", facts["NoNewPrivs"]);
        Assert.Equal("2", facts["Seccomp"]);
        Assert.Equal("haactors-worker ha-loop-0", facts["names"]);
        Assert.Equal("the operator's CAs", facts["authorities"]);
    }

    /// <param name="node">The command that gives the node its privileges.</param>
    /// <returns>The printed values. A field of /proc/PID/status has the distinct values of all threads, separated by |.</returns>
    private Dictionary<string, string> Run(string node, string option = "")
    {
        LabFixture.Require();
        var owner = node.StartsWith(Ordinary, StringComparison.Ordinal) ? 4321 : 0;
        var script = $"""
            cd '{_folder}'
            chmod 755 .
            umask 077
            mkdir -p state private/program private/dotnet
            echo secret | tee cluster.key >state/0
            echo "the operator's CAs" >private/ca.pem
            chown -R {owner} .
            mount --bind '{AppContext.BaseDirectory}' private/program
            mount --bind '{RuntimeEnvironment.GetRuntimeDirectory()}/../../..' private/dotnet
            export API_TOKEN=secret SSL_CERT_FILE="$PWD/private/ca.pem" DOTNET_EnableDiagnostics=0
            exec {node} "$PWD/private/dotnet/dotnet" "$PWD/private/program/{Assembly.GetExecutingAssembly().GetName().Name}.dll" \
                {SandboxProgram.Name} node "$PWD" {option}
            """;
        var (_, output, error) = Shell.Try("unshare", "--mount", "--net", "sh", "-ec", script);
        Assert.True(output.Contains("exit status=137", StringComparison.Ordinal), $"the node did not kill its worker: {output}{error}");
        return output.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1]);
    }
}
