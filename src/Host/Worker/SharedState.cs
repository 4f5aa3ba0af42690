using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Protocol;
using static HaActors.Proxy.Protocol.WorkerRequest;

namespace HaActors.Host.Worker;

/// <summary>The objects that the node's actors change directly. The worker has copies, which this class keeps up to date.</summary>
internal sealed class SharedState
{
    private readonly ConcurrentDictionary<IPNetwork, long> _changedBans = [];
    private readonly ConfigurationState _configuration;
    private readonly SavedRates _rates;
    private CertificateReplacements _accepted = new([], [], []);
    private int _isBanUpdateQueued;

    /// <param name="current">Returns the worker, on the control thread.</param>
    public SharedState(ControlThread control, Func<WorkerProcess?> current, ConfigurationState configuration, SavedRates rates)
    {
        _rates = rates;
        _configuration = configuration;
        TicketKeys.Changed += () => control.Post(() => SendTicketKeys(current()));
        Certificates.ChallengesChanged += () => control.Post(() => SendChallenges(current()));
        // The certificate service is not an actor, and must learn whether the worker rejects a certificate.
        Certificates.Changed += () => control.Run(() => SendCertificates(current()));
        Certificates.RevocationFileChanging += (file, content) => control.Run(() => configuration.ReplaceFile(file, content, current()));
        // A reload or a peer sets thousands of bans in a row, so they are sent in batches, and the caller does not wait.
        Guard.Bans.Changed += (network, end) =>
        {
            _changedBans[network] = end;
            if (Interlocked.Exchange(ref _isBanUpdateQueued, 1) == 0)
                control.Post(() => SendChangedBans(current()));
        };
    }

    public ClientGuard Guard { get; } = new();

    public TicketKeyRing TicketKeys { get; } = new();

    public LiveCertificates Certificates { get; } = new();

    public void Replay(WorkerProcess worker)
    {
        worker.Send(new SetBans([.. Guard.Bans.All().Select(ban => new NetworkBan(ban.Network, ban.EndUnixMs))]));
        SendTicketKeys(worker);
        worker.Apply(new SetCertificates(_accepted, FileSnapshot.Empty));
        SendChallenges(worker);
    }

    private void SendTicketKeys(WorkerProcess? worker) => worker?.Send(new SetTicketKeys([.. TicketKeys.All.Select(key => key.Export())]));

    // A new worker gets the last certificates that were accepted, so that a bad renewal cannot keep it from starting.
    private void SendCertificates(WorkerProcess? worker)
    {
        var certificates = Certificates.Export();
        worker?.Apply(new SetCertificates(certificates, _configuration.RenewalFiles));
        _accepted = certificates;
    }

    private void SendChallenges(WorkerProcess? worker) => worker?.Send(new SetChallenges([.. Certificates.Challenges?.Challenges ?? []]));

    private void SendChangedBans(WorkerProcess? worker)
    {
        Volatile.Write(ref _isBanUpdateQueued, 0);
        List<NetworkBan> bans = [];
        foreach (var network in _changedBans.Keys)
        {
            if (_changedBans.TryRemove(network, out var end))
                bans.Add(new NetworkBan(network, end));
        }

        foreach (var ban in bans.Where(each => each.EndUnixMs == BanTable.Lifted))
            _rates.ClearBanCounts(ban.Network);
        worker?.Send(new SetBans([.. bans]));
    }
}
