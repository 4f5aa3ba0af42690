using System.Diagnostics;
using HaActors.Config;
using HaActors.Host.Cli;
using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>The permissions of local accounts on the TCP port and on the socket file.</summary>
public sealed class AccessControlTests : IDisposable
{
    /// <summary>Sends one command frame and prints the reply, unless it is set to disconnect first.</summary>
    private const string Client = """
        use IO::Socket::INET; use IO::Socket::UNIX;
        my ($place, $command, $stays) = @ARGV;
        my $node = $place =~ m{/} ? IO::Socket::UNIX->new(Peer => $place) : IO::Socket::INET->new(PeerAddr => "127.0.0.1:$place") or die $!;
        my $request = qq({"type":"run","palette":"test","command":"$command","arguments":[]});
        $request = qq({"type":"upgrade","program":["/bin/true"]}) if $command eq "upgrade";
        syswrite $node, pack("N", length $request) . $request;
        exit unless $stays;
        my $answer = "";
        1 while $answer !~ /"final":true/ && sysread $node, $answer, 4096, length $answer;
        print $answer;
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("haactors-pbm-");

    public AccessControlTests() => _folder.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private string SocketFile => Path.Combine(_folder.FullName, "pbm.sock");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unprivileged_os_account_can_run_only_user_level_commands(bool byFile)
    {
        await using var node = Start(PbmLevel.User);
        var endpoint = byFile ? SocketFile : $"{node.Port}";
        Assert.Contains("\"text\":\"3\"", RunAsOtherAccount(endpoint, "count"));
        Assert.Matches("test fail is restricted to root.*Your level is user .ha.admin.pbm.others.", RunAsOtherAccount(endpoint, "fail"));
    }

    [Fact]
    public async Task Os_account_that_runs_the_node_has_full_access_over_tcp_and_the_unix_socket()
    {
        await using var node = Start();
        Assert.Equal("no luck\n", (await node.PbmAsync("test", "fail")).Error);
        Assert.Equal("no luck\n", (await PbmNode.PbmAtAsync(SocketFile, "test", "fail")).Error);
    }

    [Fact]
    public async Task Member_of_the_configured_group_has_full_access_over_the_unix_socket()
    {
        await using var node = Start(group: "adm");
        var group = File.ReadLines("/etc/group").Select(line => line.Split(':')).First(fields => fields[0] == "adm")[2];
        Assert.Contains("no luck", RunAsOtherAccount(SocketFile, "fail", $"--groups={group}"));
        Assert.Contains($"through {SocketFile}, members of the group adm", RunAsOtherAccount(SocketFile, "fail"));
    }

    [Fact]
    public async Task Upgrade_is_refused_on_the_port_and_to_every_account_but_root_and_that_of_the_node()
    {
        const string Refusal = "an upgrade is restricted to root";
        await using var node = Start(PbmLevel.Admin, group: "adm");
        var group = File.ReadLines("/etc/group").Select(line => line.Split(':')).First(fields => fields[0] == "adm")[2];
        Assert.Contains(Refusal, RunAsOtherAccount(SocketFile, "upgrade", $"--groups={group}"));

        using var port = new FrameStream(await node.ConnectAsync());
        await port.WriteAsync(new UpgradeNode(["/bin/true"]), default);
        Assert.StartsWith(Refusal, Assert.IsType<Answer>(await port.ReadAsync(FrameStream.MaxResponseBytes, default)).Text);

        var errors = new StringWriter();
        await UpgradeCommand.RunAsync(SocketFile, new PbmProtocol.UpgradeNode(["/bin/true"]), TextWriter.Null, errors);
        Assert.Contains("the node is still starting", errors.ToString());
    }

    // The kernel reports a socket that no process holds any longer as owned by root.
    [Fact]
    public async Task Unprivileged_client_that_disconnects_immediately_is_not_mistaken_for_root()
    {
        var left = new TaskCompletionSource();
        await using var node = Start(left: left);
        for (var i = 0; i < 20; i++)
            RunAsOtherAccount($"{node.Port}", "watch", waitsForReply: false);
        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("help")).Status);
        Assert.False(left.Task.IsCompleted, "a command of a stranger was run");
    }

    [Fact]
    public async Task Stale_socket_file_is_replaced_but_a_socket_in_use_is_not()
    {
        File.WriteAllText(SocketFile, "");
        await using (var first = Start())
        {
            await using var second = Start(PbmLevel.Admin);
            Assert.Equal("1\n2\n3\n", (await second.PbmAsync("test", "count")).Output);
            await second.DisposeAsync();
            Assert.Equal("1\n2\n3\n", (await PbmNode.PbmAtAsync(SocketFile, "test", "count")).Output);
        }

        Assert.False(File.Exists(SocketFile));
    }

    private PbmNode Start(PbmLevel others = PbmLevel.None, string group = "", TaskCompletionSource? left = null) =>
        PbmNode.Start(TestPalette.Commands(left), new PbmSettings(null, SocketFile, group, others, Remote: PbmLevel.Admin));

    /// <summary>Runs the command as an unprivileged account and returns the reply.</summary>
    private static string RunAsOtherAccount(string endpoint, string command, string groups = "--clear-groups", bool waitsForReply = true)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to be somebody else");
        var start = new ProcessStartInfo(
            "setpriv", ["--reuid=64123", "--regid=64123", groups, "perl", "-e", Client, endpoint, command, waitsForReply ? "1" : ""])
        {
            RedirectStandardOutput = true,
        };
        using var client = Process.Start(start)!;
        var reply = client.StandardOutput.ReadToEnd();
        client.WaitForExit();
        Assert.Equal(0, client.ExitCode);
        return reply;
    }
}
