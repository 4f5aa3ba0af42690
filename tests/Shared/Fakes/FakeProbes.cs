using System.Collections.Concurrent;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Tests.Fakes;

/// <summary>Probes whose outcome a test sets per server. Servers are healthy by default.</summary>
public sealed class FakeProbes : IProbeFactory
{
    private readonly ConcurrentDictionary<string, ProbeCode> _codes = new();

    private readonly ConcurrentDictionary<string, int> _counts = new();

    /// <summary>How often a server has been probed.</summary>
    public int CountOf(string server) => _counts.GetValueOrDefault(server);

    /// <summary>Sets the result of all later probes of the server.</summary>
    public void Set(string server, ProbeCode code) => _codes[server] = code;

    /// <summary>The servers that report being a database's primary.</summary>
    public ConcurrentDictionary<string, PrimaryClaim> Primaries { get; } = new();

    public bool IsLinkDown { get; set; }

    public bool LacksLinkTo(ServerSettings server) => IsLinkDown;

    public IProbe Create(string backend, CheckSettings check, ServerSettings server) => new Probe(this, server.Name);

    /// <summary>The agent reply of each server. An agent without an entry is unreachable.</summary>
    public ConcurrentDictionary<string, string> Agents { get; } = new();

    public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => new Agent(this, server.Name);

    private sealed class Agent(FakeProbes probes, string server) : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel) => Task.FromResult(probes.Agents.TryGetValue(server, out var reply)
            ? new ProbeResult(ProbeCode.L7OK, reply, TimeSpan.Zero)
            : new ProbeResult(ProbeCode.L4CON, "fake", TimeSpan.Zero));
    }

    private sealed class Probe(FakeProbes probes, string server) : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel)
        {
            probes._counts.AddOrUpdate(server, 1, (_, count) => count + 1);
            if (probes.Primaries.TryGetValue(server, out var claim))
                return Task.FromResult(new ProbeResult(ProbeCode.L7OK, "primary", TimeSpan.Zero) { Primary = claim });
            return Task.FromResult(
                new ProbeResult(probes._codes.GetValueOrDefault(server, ProbeCode.L4OK), "fake", TimeSpan.FromMilliseconds(1)));
        }
    }
}
