using System.Diagnostics;
using HaActors.Host.Config;
using PbmStatus = HaActors.Pbm.ExitStatus;

namespace HaActors.Host.Tests.Management;

/// <summary>What the accounts of this machine may do, by the port and by the socket file.</summary>
public sealed class AccessControlTests : IDisposable
{
    /// <summary>Asks for a command in a frame of its own and prints the answer, unless it hangs up before.</summary>
    private const string Client = """
        use IO::Socket::INET; use IO::Socket::UNIX;
        my ($place, $command, $stays) = @ARGV;
        my $node = $place =~ m{/} ? IO::Socket::UNIX->new(Peer => $place) : IO::Socket::INET->new(PeerAddr => "127.0.0.1:$place") or die $!;
        my $request = qq({"type":"run","palette":"test","command":"$command","arguments":[]});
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

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stranger_runs_what_is_listed_and_nothing_else(bool byFile)
    {
        await using var node = Start(PbmLevel.User);
        var place = byFile ? SocketFile : $"{node.Port}";
        Assert.Contains("\"text\":\"3\"", AsStranger(place, "count"));
        Assert.Matches("test fail is for root.*Your level is user .ha.admin.pbm.others.", AsStranger(place, "fail"));
    }

    [Fact]
    public async Task Own_account_runs_everything_by_port_and_by_file()
    {
        await using var node = Start();
        Assert.Equal("no luck\n", (await node.PbmAsync("test", "fail")).Error);
        Assert.Equal("no luck\n", (await PbmNode.PbmAtAsync(SocketFile, "test", "fail")).Error);
    }

    [SkippableFact]
    public async Task Member_of_the_group_runs_everything_through_the_file()
    {
        await using var node = Start(group: "adm");
        var group = File.ReadLines("/etc/group").Select(line => line.Split(':')).First(fields => fields[0] == "adm")[2];
        Assert.Contains("no luck", AsStranger(SocketFile, "fail", $"--groups={group}"));
        Assert.Contains($"through {SocketFile}, members of the group adm", AsStranger(SocketFile, "fail"));
    }

    // The kernel lists an end of a connection that nobody holds any longer as root's.
    [SkippableFact]
    public async Task Stranger_who_hangs_up_at_once_is_not_taken_for_root()
    {
        var left = new TaskCompletionSource();
        await using var node = Start(left: left);
        for (var i = 0; i < 20; i++)
            AsStranger($"{node.Port}", "watch", stays: false);
        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("help")).Status);
        Assert.False(left.Task.IsCompleted, "a command of a stranger was run");
    }

    [Fact]
    public async Task File_that_a_dead_process_left_is_replaced_and_a_living_ones_is_not()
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

    /// <summary>What an account is answered that owns nothing here.</summary>
    private static string AsStranger(string place, string command, string groups = "--clear-groups", bool stays = true)
    {
        Skip.IfNot(Environment.IsPrivilegedProcess, "needs root, to be somebody else");
        var start = new ProcessStartInfo("setpriv", ["--reuid=64123", "--regid=64123", groups, "perl", "-e", Client, place, command, stays ? "1" : ""])
        {
            RedirectStandardOutput = true,
        };
        using var client = Process.Start(start)!;
        var answer = client.StandardOutput.ReadToEnd();
        client.WaitForExit();
        Assert.Equal(0, client.ExitCode);
        return answer;
    }
}
