using System.Collections.Immutable;
using HaActors.Host.Lists;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Listening;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Worker;

/// <summary>
/// The active configuration of the proxy, with its files as they were when it was applied. A method applies its change to the given worker
/// too, unless that is null or has ended. Changed by the control thread.
/// </summary>
internal sealed class ConfigurationState(ListenerState listeners, GrantTable grants, RuntimeLists lists)
{
    private const string GrantOwner = "configuration";

    private static readonly HttpPoolSettings NoHttp = new();

    private volatile ProxyConfiguration _active = ProxyConfiguration.Empty;
    private FileSnapshot? _files;
    private DownloadedFiles _downloaded = new(ProxyConfiguration.Empty, lists.Options, earlier: null);

    public ProxyConfiguration Active => _active;

    /// <summary>False until the first configuration has been applied.</summary>
    public bool Exists => _files is not null;

    /// <summary>True if applying the active configuration again would give the worker other downloaded lists.</summary>
    public bool HasNewCopies => _downloaded.IsOutdated(lists.Options);

    /// <summary>The active client lists, with the downloaded networks that are exempt from bans.</summary>
    public ClientLists Exemptions => _downloaded.Complete(Active).Clients with { BannedCopies = [] };

    public bool HasStickTables { get; private set; }

    public bool NeedsTransparentSockets => Active.Pools.Values.Any(pool => pool.Balancing.SourceClient);

    /// <summary>The binds whose frontends have HTTP/3.</summary>
    public IEnumerable<Bind> QuicBinds =>
        from bind in listeners.Binds.All
        join frontend in Active.Frontends.Where(each => each.Http3) on bind.Frontend equals frontend.Name
        select bind;

    /// <summary>The files that pools load again when their client certificate is renewed.</summary>
    public FileSnapshot RenewalFiles => new((_files?.Contents ?? [])
        .IntersectBy(Active.Pools.Values.Where(pool => pool.Tls?.Certificate is not null).SelectMany(TrustFilesOf), file => file.Key)
        .ToDictionary());

    /// <inheritdoc cref="IDataPlane.ApplyAsync"/>
    public ImmutableDictionary<string, string> Apply(ProxyConfiguration next, WorkerProcess? worker)
    {
        List<MapUse> maps = [];
        var downloaded = new DownloadedFiles(next, lists.Options, _downloaded);
        var files = SettingsFiles.Read(next, maps, IsRepeated(next) ? _files! : FileSnapshot.Empty, downloaded);
        ImmutableDictionary<string, string> failures = [];
        lists.Reconfigure(next, files, maps, () => failures = Apply(next, files, downloaded, worker));
        return failures;
    }

    /// <summary>Applies the active configuration with new content for one of its files. The other files are not read again.</summary>
    /// <exception cref="ListenException">The worker has rejected the content.</exception>
    public void ReplaceFile(string file, byte[] content, WorkerProcess? worker)
    {
        if (_files is not null && _files.Contents.ContainsKey(file))
            Apply(Active, new FileSnapshot(new(_files.Contents) { [file] = content }), _downloaded, worker);
    }

    /// <inheritdoc cref="IDataPlane.OpenFrontendAsync"/>
    public void Open(string frontend, WorkerProcess? worker)
    {
        _active = Active.WithOpen(frontend);
        var plan = listeners.Plan(Active);
        listeners.Assign(plan, (endpoints, sockets) => worker?.Apply(new WorkerRequest.Listen(endpoints), sockets));
        listeners.Retain(plan.Binds, worker: null);
        if (plan.Failures.TryGetValue(frontend, out var failure))
            throw failure;
    }

    public void Close(string frontend, WorkerProcess? worker)
    {
        _active = Active.WithClosed(frontend);
        listeners.Retain([.. listeners.Binds.All.Where(bind => bind.Frontend != frontend)], worker);
    }

    /// <inheritdoc cref="IDataPlane.ReplacePoolAsync"/>
    public void SetServers(ServerPool pool, WorkerProcess? worker)
    {
        if (!Active.Pools.TryGetValue(pool.Name, out var previous))
            return;
        _active = Active.WithServers(pool);
        var next = Active.Pools[pool.Name];
        if (!BrokerGrants.Of([previous]).Items.SequenceEqual(BrokerGrants.Of([next]).Items))
            Grant(Active);
        worker?.Send(new WorkerRequest.ReplacePool(next with { Http = NoHttp, Tls = null }));
    }

    /// <summary>Gives a new worker the configuration. It accepts no client before <see cref="ListenerState.Replay"/>.</summary>
    public void Replay(WorkerProcess worker)
    {
        lists.Replay(request => worker.Apply(request));
        worker.Apply(new WorkerRequest.Apply(_downloaded.Complete(Active), _files ?? FileSnapshot.Empty, []));
    }

    private static string?[] TrustFilesOf(ServerPool pool) => [pool.Tls?.CaFile, pool.Tls?.CrlFile];

    // Restarted actors send the same settings again. Only a reload, which reads new ones, has checked the files as they are now.
    private bool IsRepeated(ProxyConfiguration next) => !next.Frontends.IsEmpty
        && next.Frontends.SequenceEqual(Active.Frontends, (one, other) => ReferenceEquals(one, other))
        && next.Pools.Values.All(pool => Active.Pools.GetValueOrDefault(pool.Name)?.Revision == pool.Revision);

    private ImmutableDictionary<string, string> Apply(
        ProxyConfiguration next, FileSnapshot files, DownloadedFiles downloaded, WorkerProcess? worker)
    {
        var complete = downloaded.Complete(next);
        downloaded.ForgetEarlier();
        var plan = listeners.Plan(next);
        Grant(next);
        try
        {
            listeners.Assign(plan, (endpoints, sockets) =>
            {
                RequireChangedBinds(next, plan);
                worker?.Confirm(new WorkerRequest.Apply(complete, files, endpoints), sockets);
            });
        }
        catch (ListenException)
        {
            Grant(Active);
            throw;
        }

        _active = next;
        _files = files;
        _downloaded = downloaded;
        HasStickTables = next.Pools.Values.Any(pool => pool.Balancing.Stick is not null);
        listeners.Retain(plan.Binds, worker);
        return plan.Failures.ToImmutableDictionary(failure => failure.Key, failure => failure.Value.Message);
    }

    // A frontend that could not listen before either does not block other changes.
    private void RequireChangedBinds(ProxyConfiguration next, BindPlan plan)
    {
        if (Exists && plan.Failures.FirstOrDefault(failure => !next.HasSameEndpoints(failure.Key, Active)).Value is { } error)
            throw error;
    }

    private void Grant(ProxyConfiguration configuration) => grants.Set(GrantOwner, BrokerGrants.Of(configuration.Pools.Values));
}
