using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.Sockets;
using HaActors.Actors.Cluster;
using HaActors.Host.Config;
using HaActors.Host.Logging;

namespace HaActors.Host.Peers;

/// <summary>
/// Finds a cluster for one incarnation, or founds it, and then goes on looking for another one of the same name: clusters that began apart, because
/// their nodes could not reach each other, become one when they can.
/// </summary>
/// <param name="outside">Learns whether somebody is there who does not understand this node.</param>
/// <param name="wasRemoved">Whether a cluster has removed the incarnation before.</param>
/// <param name="stop">Ends when the node is to stop.</param>
internal sealed class ClusterSearch(HostSettings settings, Incarnation incarnation, OutsideNodes outside, bool wasRemoved, Task stop)
{
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReunionInterval = TimeSpan.FromSeconds(1);

    // An actor system of its own for a question costs as much of a processor as a minute of an idle node.
    private static readonly TimeSpan LostInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LostAnswerLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan UpLimit = TimeSpan.FromSeconds(5);

    private readonly HostPort _own = new(settings.Services.Node.Address.ToString(), settings.Cluster.Port);
    private readonly HashSet<string> _known = [];
    private long _askedLost;
    private long _silentSince;
    private bool _toldOutside;

    private bool IsOver => stop.IsCompleted || incarnation.IsEnding;

    /// <summary>Goes on until the incarnation ends.</summary>
    /// <returns>Whether this node has left its cluster for another one.</returns>
    public async Task<bool> RunAsync()
    {
        var start = Stopwatch.GetTimestamp();
        while (!IsOver)
        {
            try
            {
                if (incarnation.Members is not { IsEmpty: false } own)
                    await JoinAsync(Stopwatch.GetElapsedTime(start));
                else if (await BetterThanAsync(own) is { } other)
                    return Leave(own, other);
            }
            catch (Exception) when (IsOver)
            {
                break;
            }
            catch (Exception e)
            {
                // Whatever it was, two clusters plan for the same addresses until somebody looks again.
                HostLog.Current.Warning("host", $"cannot look for other clusters: {e.GetBaseException().Message}");
            }

            await Task.WhenAny(stop, incarnation.Ended, Task.Delay(incarnation.Members.IsEmpty ? JoinInterval : ReunionInterval));
        }

        return false;
    }

    private async Task JoinAsync(TimeSpan waited)
    {
        var looks = await LookAsync([]);
        if (IsOver || JoinRules.WhomToJoin(settings.Cluster.Seeds, _own, looks, waited, wasRemoved) is not { } target)
            return;
        if (target == _own)
            HostLog.Current.Info("host", wasRemoved ? "most seeds can be reached and none has a cluster; founding one" : "nobody has a cluster; founding it");
        await Task.WhenAny(incarnation.JoinAsync(target), Task.Delay(UpLimit), stop);
    }

    private bool Leave(ImmutableArray<string> own, ImmutableArray<string> other)
    {
        HostLog.Current.Warning("host", $"another cluster of this name is there, with {string.Join(' ', other)}; this node leaves its own, with {string.Join(' ', own)}, and joins it");
        _ = incarnation.LeaveAsync();
        return true;
    }

    private async Task<ImmutableArray<string>?> BetterThanAsync(ImmutableArray<string> own)
    {
        _known.UnionWith(own);
        foreach (var look in await LookAsync(own))
        {
            var other = look.Members ?? (own.Length == 1 && look.Listens ? await AskLostAsync(look.Seed) : []);
            if (JoinRules.Yields(own, other) && !IsOver)
                return other;
        }

        return null;
    }

    /// <summary>
    /// The members around a node that this one may have given up while it lived: to each other's incarnations both are deaf for good, so a short-lived
    /// one asks.
    /// </summary>
    private async Task<ImmutableArray<string>> AskLostAsync(HostPort seed)
    {
        if (!_known.Contains(seed.ToString()) || (_askedLost != 0 && Stopwatch.GetElapsedTime(_askedLost) < LostInterval))
            return [];
        _askedLost = Stopwatch.GetTimestamp();
        return await Incarnation.MembersAroundLostAsync(settings, seed, LostAnswerLimit) ?? [];
    }

    /// <param name="members">Nobody needs to look at these.</param>
    private async Task<SeedLook[]> LookAsync(ImmutableArray<string> members)
    {
        var looks = await Task.WhenAll(settings.Cluster.Seeds.Where(seed => seed != _own && !members.Contains(seed.ToString())).Select(LookAsync));
        outside.Vacant = [.. looks.Where(look => look.Refuses).Select(look => look.Seed.Host)];
        outside.AreComing = looks.Any(look => look.Members is { IsEmpty: true });
        NoteOutside(looks.Any(look => look.Listens && look.Members is null));
        return looks;
    }

    // At once, or a node that joins the new half takes what the old one has. It is told only of who stays silent: a node that starts listens first.
    private void NoteOutside(bool areThere)
    {
        outside.AreThere = areThere;
        var now = Stopwatch.GetTimestamp();
        _silentSince = !areThere ? 0 : _silentSince == 0 ? now : _silentSince;
        var isCertain = areThere && Stopwatch.GetElapsedTime(_silentSince, now) >= JoinRules.AnswerLimit;
        if (isCertain == _toldOutside || (areThere && !isCertain))
            return;
        _toldOutside = isCertain;
        HostLog.Current.Info("host", isCertain
            ? "nodes are there that speak another language, as of an earlier version or with other keys: what they own stays with them until they stop"
            : "no node is outside of the cluster any more");
    }

    private async Task<SeedLook> LookAsync(HostPort seed)
    {
        // Akka's attempts to reach a node that is down keep it from trying again for a while.
        var (listens, refuses) = await ListensAsync(seed);
        return new SeedLook(seed, listens, listens ? await incarnation.MembersAroundAsync(seed, AnswerLimit) : null) { Refuses = refuses };
    }

    private static async Task<(bool Listens, bool Refuses)> ListensAsync(HostPort seed)
    {
        using var client = new TcpClient();
        var connected = client.ConnectAsync(seed.Host, seed.Port);
        _ = connected.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        await Task.WhenAny(connected, Task.Delay(ConnectLimit));
        if (connected.IsCompleted)
            return (connected.IsCompletedSuccessfully, connected.Exception?.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused });

        // Where this process is short of time, only the kernel knows: somebody taken for dead would get a second cluster beside his.
        return (client.Client.Poll(0, SelectMode.SelectWrite) && !client.Client.Poll(0, SelectMode.SelectError), false);
    }
}
