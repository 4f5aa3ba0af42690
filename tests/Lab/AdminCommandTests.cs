using System.Text.Json;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Sends admin commands to a running node while TCP and HTTP clients are active.</summary>
[Trait("Tier", "Gate")]
public sealed class AdminCommandTests
{
    private const string Host = "a";
    private const string Client = "c";
    private const string Address = "10.77.0.11";
    private const int Tcp = 80;
    private const int Http = 81;

    [Fact]
    public void Drain_weight_and_kill_commands_affect_only_their_targets()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"), (Client, "10.77.0.3/24"));
        Programs.Serve(Host, "s1", $"{Address}:8081");
        Programs.Serve(Host, "s2", $"{Address}:8082");
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              log.sessions.to = stdout
              frontend-defaults { timeout-client = 5m, timeout-server = 5m }
              frontends { raw { bind = ["*:{{Tcp}}"], backend = app }, web { bind = ["*:{{Http}}"], mode = http, backend = app } }
              backends { app { check { inter = 200ms }, servers { s1.address = "{{Address}}:8081", s2.address = "{{Address}}:8082" } } }
            }

            """, node);
        Poll.Until(() => node.ShowTable("lb").Count(row => row["state"] == "up") == 2, "the servers are up");
        var crowds = new[] { Tcp, Http }.Select(port => ConnectionLoad.Start(Client, [Address], port, 4, lifetime: null)).ToList();
        Poll.Until(() => crowds.All(crowd => crowd.Opened == 4), "both modes serve");
        // Open connections until each server has three; the background clients also advance the round robin. Below, one is killed and one
        // completes before the sessions of s1 are killed.
        var held = new List<LongConnection>();
        var server = new Dictionary<LongConnection, string>();
        Poll.Until(() =>
        {
            var next = new LongConnection(Client, Address, Tcp);
            Poll.Until(() => (server[next] = Sessions(node).GetValueOrDefault(next.Client).Server ?? "") is "s1" or "s2", "it is listed");
            held.Add(next);
            return new[] { "s1", "s2" }.All(name => server.Values.Count(each => each == name) >= 3);
        }, "both servers have three");

        RunCommand(node, "set-server", "-backend", "app", "-server", "s1", "-state", "drain");
        AllGoTo("s2");
        RunCommand(node, "set-server", "-backend", "app", "-server", "s1", "-state", "ready", "-weight", "0");
        AllGoTo("s2");
        RunCommand(node, "set-server", "-backend", "app", "-server", "s1", "-weight", "configured");
        RunCommand(node, "set-server", "-backend", "app", "-server", "s2", "-state", "maint");
        AllGoTo("s1");
        Assert.Equal("maint", node.ShowTable("lb").Single(row => row["server"] == "s2")["admin"]);
        RunCommand(node, "set-server", "-backend", "app", "-state", "ready");
        Poll.Until(() => Enumerable.Range(0, 4).Select(_ => FetchServerName(Tcp)).Distinct().Count() == 2, "both take connections again");
        Assert.All(held, each => Assert.True(each.IsAlive()));

        // Kill one session by its ID.
        RunCommand(node, "kill", "-id", $"{Sessions(node)[held[0].Client].Id}");
        Assert.True(held[0].WaitForReset());
        Poll.Until(
            () => File.ReadLines(node.Log)
                .Any(line => line.StartsWith(held[0].Client, StringComparison.Ordinal) && line.Contains(" KD ", StringComparison.Ordinal)),
            "it is logged");
        held.RemoveAt(0);
        Assert.NotEqual(0, node.Pbm("lb", "kill", "-id", "999999999").Status);
        Assert.All(held, each => Assert.True(each.IsAlive()));

        // Drain a frontend: its port closes, while its connections and the other frontend keep working.
        foreach (var result in crowds.Select(crowd => crowd.Stop()))
        {
            Assert.Empty(result.Errors);
            Assert.Equal(4, result.Opened);
            Assert.InRange(result.Exchanges + result.ShortConnections, 20, long.MaxValue);
        }

        RunCommand(node, "set-frontend", "-frontend", "raw", "-state", "drain");
        Assert.True(FetchServerName(Tcp) is null, "its port is closed");
        Assert.NotNull(FetchServerName(Http));
        Assert.All(held, each => Assert.True(each.IsAlive()));
        RunCommand(node, "set-frontend", "-frontend", "raw", "-state", "ready");
        Assert.True(FetchServerName(Tcp) is not null, "its port is open");

        // Drain a whole backend: new connections fail and existing ones complete.
        RunCommand(node, "set-server", "-backend", "app", "-state", "drain");
        Assert.True(FetchServerName(Tcp) is null && FetchServerName(Http) is null, "nobody is let in");
        var finished = held[0];
        Assert.Equal(server[finished], finished.CompleteRequest());
        held.RemoveAt(0);
        RunCommand(node, "set-server", "-backend", "app", "-state", "ready");
        Assert.True(FetchServerName(Tcp) is not null && FetchServerName(Http) is not null, "all are let in");

        // Kill the sessions of one server, then those of a frontend.
        RunCommand(node, "kill", "-backend", "app", "-server", "s1");
        Assert.All(held.Where(each => server[each] == "s1"), each => Assert.True(each.WaitForReset()));
        held.RemoveAll(each => server[each] == "s1");
        Assert.NotEmpty(held);
        Assert.All(held, each => Assert.True(each.IsAlive()));
        RunCommand(node, "kill", "-frontend", "raw");
        Assert.All(held, each => Assert.True(each.WaitForReset()));
        Poll.Until(() => Rows(node).Length == 0, "none is listed");
        Assert.Equal(0, node.Stop());

        void AllGoTo(string name)
        {
            for (var i = 0; i < 4; i++)
                Assert.Equal((name, name), (FetchServerName(Tcp), FetchServerName(Http)));
        }
    }

    private static string? FetchServerName(int port) =>
        ConnectProbe.Fetch(Client, Address, port, LabFixture.ResponseTimeout)?.Split(':')[0];

    private static void RunCommand(LabNode node, params string[] command)
    {
        var (status, output, error) = node.Pbm(["lb", .. command]);
        Assert.True(status == 0, $"lb {string.Join(' ', command)}: {output}{error}");
    }

    /// <summary>Returns session ID and server by client endpoint, which is unique only within a frontend.</summary>
    private static Dictionary<string, (long Id, string Server)> Sessions(LabNode node) => Rows(node, "-frontend", "raw").ToDictionary(
        row => row.GetProperty("client").GetString()!, row => (row.GetProperty("id").GetInt64(), row.GetProperty("server").GetString()!));

    private static JsonElement[] Rows(LabNode node, params string[] filter)
    {
        using var json = JsonDocument.Parse(node.Pbm(["lb", "sessions", .. filter, "-o", "json"]).Output);
        return [.. json.RootElement.Clone().EnumerateArray()];
    }
}
