using HaActors.Lab.Network.Rough;

namespace HaActors.Lab.Scenarios;

/// <summary>One kind of network fault between hosts.</summary>
/// <param name="Name">The display name.</param>
/// <param name="Fault">Returns the fault for frames from one host to another.</param>
public sealed record ChaosStep(string Name, Func<string, string, LinkFault> Fault)
{
    /// <summary>The longest delay that any step applies.</summary>
    public static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(50);

    private const double Loss = 0.3;

    public static readonly ChaosStep NoFaults = new("calm", (_, _) => Network.Rough.LinkFault.None);

    /// <summary>Steps that drop frames, delay them, or both, between all hosts.</summary>
    public static IReadOnlyList<ChaosStep> Everywhere { get; } =
    [
        new("30 % loss", (_, _) => new LinkFault(Loss)),
        new("50 ms jitter", (_, _) => new LinkFault(0, Jitter)),
        new("30 % loss and 50 ms jitter", (_, _) => new LinkFault(Loss, Jitter)),
    ];

    /// <summary>
    /// Returns four steps that affect one host: it receives no frames, its frames reach no other host, it receives no frames from one
    /// particular host, or it is completely isolated.
    /// </summary>
    /// <param name="other">The host from which it is cut off in one direction.</param>
    public static IReadOnlyList<ChaosStep> ForHost(string host, string other) =>
    [
        new($"{host} receives nothing", (_, to) => CutIf(to == host)),
        new($"all frames from {host} are dropped", (from, _) => CutIf(from == host)),
        new($"{host} receives nothing from {other}", (from, to) => CutIf(from == other && to == host)),
        Isolate(host),
    ];

    /// <summary>Isolates one host from all others.</summary>
    public static ChaosStep Isolate(string host) => new($"{host} alone", (from, to) => CutIf(from == host || to == host));

    private static LinkFault CutIf(bool cut) => cut ? Network.Rough.LinkFault.Cut : Network.Rough.LinkFault.None;
}
