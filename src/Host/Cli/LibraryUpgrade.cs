using HaActors.Host.Admin.Management;
using HaActors.Host.Common;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli;

/// <summary>The local node, as <see cref="LibraryUpgrade"/> uses it.</summary>
internal interface ILibraryNode
{
    /// <summary>Returns null if the node does not respond.</summary>
    Task<LibraryState?> ReviewAsync();

    /// <summary>Returns null on success, otherwise the error message.</summary>
    Task<string?> UpgradeAsync();
}

/// <summary>
/// <c>haactors upgrade --libraries</c>: upgrades a node that maps a replaced library. All nodes of a cluster may run it at the same time,
/// so it repeats a refused upgrade after a random delay.
/// </summary>
internal sealed class LibraryUpgrade(ILibraryNode node, TimeProvider time, Random random, TextWriter output, TextWriter errors)
{
    // How long attempts continue after the last one that met another upgrade. A node is unreachable for a part of its upgrade.
    private static readonly TimeSpan RetryTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(8);
    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxJitter = TimeSpan.FromSeconds(12);

    public async Task<int> RunAsync()
    {
        var state = await node.ReviewAsync();
        var start = time.GetTimestamp();
        var lastRival = start;
        while (state is not { IsOutdated: false })
        {
            var failure = await node.UpgradeAsync();
            state = await node.ReviewAsync();
            // An upgrade also counts if only the return of the VIPs has failed.
            if (failure is null || state is { IsOutdated: false })
                return Finish(state, failure);
            if (failure.Contains(PbmConnection.OwnerOnly) || state is { IsBlocked: true })
                return Fail(failure, ExitStatus.BadConfiguration);
            if (failure.Contains(NodePause.RivalSuffix) || failure.Contains(UpgradeAgent.Busy))
                lastRival = time.GetTimestamp();
            if (time.GetElapsedTime(lastRival) > RetryTime || time.GetElapsedTime(start) > MaxTime)
                return Fail(failure, ExitStatus.StartFailed);

            var delay = MinDelay + (MaxJitter * random.NextDouble());
            errors.WriteLine($"{failure}\nTrying again in {delay.TotalSeconds:0} s.");
            await Task.Delay(delay, time);
            state = await node.ReviewAsync();
        }

        output.WriteLine("The node and its current worker use no replaced library.");
        return Finish(state, failure: null);
    }

    private int Finish(LibraryState? state, string? failure)
    {
        if (failure is not null)
            errors.WriteLine(failure);
        if (state is { OldWorkers: > 0 })
            output.WriteLine($"Old workers that use a replaced library end within ten minutes: {state.OldWorkers}.");
        return ExitStatus.Success;
    }

    private int Fail(string failure, int status)
    {
        errors.WriteLine(failure);
        return status;
    }
}
