using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Sends the same input to the statistics sockets of a node and of Debian's HAProxy, and compares the results.</summary>
public sealed class StatsSocketComparisonTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private static readonly string[] Inputs =
    [
        "show cli level\nshow backend", "user\nshow cli level", "show cli level\nquit\nshow cli level", "show\tcli level ; show backend",
        "prompt;show cli level;show backend\nprompt", @"get weight app/s\1", "get weight #2/#2",
        "set weight app/s1 70\nset weight app/s3 7", "get weight app/s1", "set weight app/s1 50%", "set weight app/s1 0",
        "set weight app/s1 100%", "set server app/s1 state drain", "disable server app/s1", "set server app/s1 state ready",
        "enable server app/s2", "disable server app/s2",
    ];

    private static string Ours => Path.Combine(LabNetwork.StateFolder, "ours.sock");

    private static string Theirs => Path.Combine(LabNetwork.StateFolder, "theirs.sock");

    [Fact]
    public void Stats_socket_responses_weights_and_admin_states_match_HAProxy()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/haproxy"), "needs /usr/sbin/haproxy: Debian package haproxy");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        Programs.Serve(Host, "s1", $"{Address}:8081");
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends.www { bind = "*:80", backend = app }
              backends.app {
                check.type = tcp
                servers {
                  s1 { address = "{{Address}}:8081", weight = 100 }
                  s2 { address = "{{Address}}:8081", weight = 50, disabled = true }
                  s3 { address = "{{Address}}:8081", weight = 20, backup = true }
                  s4 { address = "{{Address}}:8081", weight = 10, backup = true }
                  s5 { address = "{{Address}}:8081", weight = 5, track = "app/s1" }
                }
              }
              admin.haproxy-socket { bind = "{{Ours}}", level = admin }
            }

            """, node);
        var config = Path.Combine(LabNetwork.StateFolder, "haproxy.cfg");
        File.WriteAllText(config, $"""
            global
                stats socket {Theirs} level admin
            backend app
                id 2
                server s1 {Address}:8081 weight 100 check
                server s2 {Address}:8081 weight 50 check disabled
                server s3 {Address}:8081 weight 20 check backup
                server s4 {Address}:8081 weight 10 check backup
                server s5 {Address}:8081 weight 5 track app/s1
            frontend www
                bind *:81
                default_backend app

            """);
        using var haproxy = Shell.Start($"{config}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf(Host), "haproxy", "-f", config]);
        Poll.Until(() => File.Exists(Ours) && File.Exists(Theirs), Timeout, "both sockets exist");

        Poll.Until(() => StateOf(Theirs) == StateOf(Ours), Timeout, "both have started");
        foreach (var input in Inputs)
        {
            Assert.Equal((input, Send(Theirs, input)), (input, Send(Ours, input)));
            AssertSameState(input);
        }

        haproxy.Kill(entireProcessTree: true);
    }

    private static void AssertSameState(string after)
    {
        var (expected, actual) = (StateOf(Theirs), StateOf(Ours));
        Assert.True(expected == actual, $"After {after}, HAProxy has\n{expected}\nand the node has\n{actual}");
    }

    /// <summary>Admin state and both weights of each server, then weights and server counts from the statistics.</summary>
    private static string StateOf(string socket)
    {
        var servers = Send(socket, "show servers state").Split('\n').Select(line => line.Split(' '))
            .Where(fields => fields is [_, "app", ..]);
        var statistics = Send(socket, "show stat").Split('\n').Select(line => line.Split(',')).ToList();
        var columns = new[] { "svname", "weight", "uweight", "act", "bck" }.Select(name => Array.IndexOf(statistics[0], name)).ToList();
        return string.Join('\n', servers.Select(fields => $"{fields[3]} {string.Join(' ', fields[6..9])}").Concat(
            statistics.Where(fields => fields[0] == "app").Select(fields => string.Join(' ', columns.Select(column => fields[column])))));
    }

    private static string Send(string path, string lines)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(path));
        socket.Send(Encoding.ASCII.GetBytes(lines + "\n"));
        using var response = new StreamReader(new NetworkStream(socket) { ReadTimeout = (int)Timeout.TotalMilliseconds });
        return response.ReadToEnd();
    }
}
