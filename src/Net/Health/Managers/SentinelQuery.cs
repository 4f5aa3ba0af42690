using HaActors.Net.Health.Databases;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Managers;

/// <summary>The primary according to one Sentinel.</summary>
/// <param name="Epoch">Increases with each failover.</param>
/// <param name="RunId">Null while the Sentinel does not know it.</param>
internal sealed record SentinelReply(long Epoch, string Host, int Port, string? RunId);

/// <summary>Asks one Sentinel for the primary.</summary>
/// <param name="check">Its probe is the login at the Sentinel.</param>
internal sealed class SentinelQuery(CheckSettings check, SentinelSettings settings, ProbeTarget sentinel, TimeProvider time)
    : Probe(check, sentinel, time)
{
    private readonly TlsClient? _tls = settings.Login.Tls is { } tls ? new TlsClient(tls, check, sentinel, time) : null;

    /// <summary>The reply in the last run that succeeded.</summary>
    public SentinelReply? Reply { get; private set; }

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        var session = new RedisSession(connection);
        await session.OpenAsync(_tls, settings.Login, cancel).ConfigureAwait(false);
        // Not every version of Sentinel knows QUIT.
        connection.QuitMessage = null;
        // During a failover, the first reply already has the new epoch but still describes the old primary.
        var state = await session.QueryListAsync(["SENTINEL", "MASTER", settings.Name], cancel).ConfigureAwait(false);
        var address = await session.QueryListAsync(["SENTINEL", "GET-MASTER-ADDR-BY-NAME", settings.Name], cancel).ConfigureAwait(false);
        var fields = state.Chunk(2).ToLookup(pair => pair[0], pair => pair[^1]);
        if (address is not [var host, var portText]
            || !ushort.TryParse(portText, out var port)
            || ReplicationState.ParseNumber(fields["config-epoch"].FirstOrDefault()) is not { } epoch)
        {
            throw ProbeFailure.Malformed("the reply has no address or no epoch");
        }

        var isSettled = fields["ip"].Contains(host) && fields["port"].Contains(portText);
        // This happens if the Sentinel has restarted with a file from before a failover.
        if (isSettled && fields["role-reported"].Contains("slave"))
            throw ProbeFailure.Refused("it monitors a replica");
        Reply = new SentinelReply(epoch, host, port, isSettled ? fields["runid"].FirstOrDefault() : null);
        return (ProbeCode.L7OK, "");
    }
}
