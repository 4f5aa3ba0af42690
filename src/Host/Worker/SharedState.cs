using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using static HaActors.Proxy.Protocol.WorkerRequest;

namespace HaActors.Host.Worker;

/// <summary>The objects that the node's actors change directly. The worker has copies, which this class keeps up to date.</summary>
internal sealed class SharedState
{
    // Their list must fit into one reply.
    private const int MaxSweptSessions = 200_000;

    // A listed name has about 4 kB with its certificate.
    private const int MaxHostsPerRequest = 250;

    private readonly ConcurrentDictionary<IPNetwork, NetworkBan> _changedBans = [];
    private readonly ConcurrentDictionary<WorkerProcess, bool> _pendingSweeps = [];
    private readonly ConfigurationState _configuration;
    private readonly SavedRates _rates;
    private CertificateReplacements _accepted = new([], [], []);
    private int _isBanUpdateQueued;

    public SharedState(ControlThread control, WorkerSet workers, ConfigurationState configuration, SavedRates rates)
    {
        _rates = rates;
        _configuration = configuration;
        TicketKeys.Changed += () => control.Post(() => SendTicketKeys(workers.Current));
        Certificates.ChallengesChanged += () => control.Post(() => SendChallenges(workers.Current));
        // The certificate service is not an actor, and must learn whether the worker rejects a certificate.
        Certificates.Changed += () => control.Run(() => SendCertificates(workers.Current));
        Certificates.Listed.Changed += (hosts, removed) => control.Post(() => SendListedHosts(workers.Current, hosts, removed));
        Certificates.RevocationFileChanging += (file, content) =>
            control.Run(() => configuration.ReplaceFile(file, content, workers.Current));
        // A reload or a peer sets thousands of bans in a row, so they are sent in batches, and the caller does not wait.
        Guard.Bans.Changed += ban =>
        {
            _changedBans[ban.Network] = ban;
            if (Interlocked.Exchange(ref _isBanUpdateQueued, 1) == 0)
                control.Post(() => SendChangedBans(workers));
        };
    }

    public ClientGuard Guard { get; } = new();

    public TicketKeyRing TicketKeys { get; } = new();

    public LiveCertificates Certificates { get; } = new();

    public void Replay(WorkerProcess worker)
    {
        worker.Send(new SetBans([.. Guard.Bans.All()]));
        SendTicketKeys(worker);
        worker.Apply(new SetCertificates(_accepted, FileSnapshot.Empty));
        SendChallenges(worker);
        var hosts = Certificates.Listed.All.ToList();
        SendListedHosts(worker, hosts, []);
        // A worker that resumes after a failed upgrade may have others.
        worker.Send(new RetainListedHosts([.. hosts.Select(host => host.Name)]));
    }

    private static void SendListedHosts(WorkerProcess? worker, IEnumerable<ListedHost> hosts, IReadOnlyCollection<string> removed)
    {
        foreach (var chunk in hosts.Chunk(MaxHostsPerRequest))
            worker?.Send(new ChangeListedHosts([.. chunk], []));
        if (removed.Count > 0)
            worker?.Send(new ChangeListedHosts([], [.. removed]));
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

    private void SendChangedBans(WorkerSet workers)
    {
        Volatile.Write(ref _isBanUpdateQueued, 0);
        List<NetworkBan> bans = [];
        foreach (var network in _changedBans.Keys)
        {
            if (_changedBans.TryRemove(network, out var ban))
                bans.Add(ban);
        }

        foreach (var ban in bans.Where(each => each.EndUnixMs == BanTable.Lifted))
            _rates.ClearBanCounts(ban.Network);
        workers.Current?.Send(new SetBans([.. bans]));
        // Without a configuration, the guard does not know the allowed clients yet.
        if (!_configuration.Exists || !bans.Exists(ban => ban.EndUnixMs > BanTable.Lifted))
            return;
        foreach (var old in workers.Old.Where(worker => worker.IsRetired && _pendingSweeps.TryAdd(worker, true)))
            _ = old.PostAsync(CloseBannedSessions);
    }

    // An old worker gets no bans, because it may run another release. It accepts no clients, so its sessions are all that a ban affects.
    private void CloseBannedSessions(WorkerProcess worker)
    {
        _pendingSweeps.TryRemove(worker, out _);
        foreach (var session in worker.CallOr([], new ListSessions(new SessionFilter(), MaxSweptSessions)))
        {
            if (Guard.Disconnects(session.Client.Address.GetAddressBytes(), session.Frontend))
                worker.CallOr(0, new KillSessions(new SessionFilter(session.Id), SessionOutcome.Killed));
        }
    }
}
