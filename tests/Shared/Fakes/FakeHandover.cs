using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;

namespace HaActors.Tests.Fakes;

/// <summary>Records the network operations of planned moves, in order, and reports the connection count that a test sets.</summary>
public sealed class FakeHandover : IHandoverNetwork
{
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableList<string> _calls = [];
    private int _counts;

    /// <summary>For example "keep v1" or "redirect v1 to 10.77.0.11".</summary>
    public ImmutableList<string> Calls => _calls;

    /// <summary>Connections of every VIP.</summary>
    public int Connections { get; set; }

    /// <summary>How often the connections were counted.</summary>
    public int CountCalls => _counts;

    /// <summary>Whether the operations succeed.</summary>
    public bool IsSupported { get; set; } = true;

    /// <summary>Calls that start with this prefix do not complete until <see cref="Release"/> is called.</summary>
    public string BlockedCallPrefix { get; set; } = "";

    /// <summary>Completes the blocked calls and stops blocking.</summary>
    public void Release()
    {
        BlockedCallPrefix = "";
        _released.TrySetResult();
    }

    public async Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime)
    {
        await RecordCall($"keep {vip.Name}");
        return IsSupported ? new Neighbour(IPAddress.Parse("10.77.0.11"), null) : null;
    }

    public Task StopKeepingAsync(VipSettings vip, bool abort) => RecordCall($"{(abort ? "abort" : "forget")} {vip.Name}");

    public Task<int> CountConnectionsAsync(VipSettings vip)
    {
        Interlocked.Increment(ref _counts);
        return Task.FromResult(Connections);
    }

    public async Task<bool> RedirectAsync(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner)
    {
        await RecordCall($"redirect {vip.Name} to {to.Address}{(isOwner ? " as its owner" : "")}");
        return IsSupported;
    }

    public Task StopRedirectAsync(VipSettings vip) => RecordCall($"direct {vip.Name}");

    public Task ResetAsync() => RecordCall("reset");

    /// <summary>The last rules of each spread VIP.</summary>
    public ConcurrentDictionary<string, SlotRouting> Slots { get; } = new();

    public async Task<string?> SpreadAsync(VipSettings vip, SlotRouting rules)
    {
        Slots[vip.Name] = rules;
        await RecordCall($"spread {vip.Name}");
        return IsSupported ? null : "as the test wants it";
    }

    public void FailOverSlots(ImmutableArray<IPAddress> node)
    {
    }

    public Task StopSpreadAsync(VipSettings vip) => RecordCall($"gather {vip.Name}");

    public void Dispose()
    {
    }

    private Task RecordCall(string call)
    {
        ImmutableInterlocked.Update(ref _calls, calls => calls.Add(call));
        return BlockedCallPrefix.Length > 0 && call.StartsWith(BlockedCallPrefix, StringComparison.Ordinal)
            ? _released.Task
            : Task.CompletedTask;
    }
}
