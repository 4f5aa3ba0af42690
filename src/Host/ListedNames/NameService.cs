using System.Collections.Concurrent;
using HaActors.Actors.ListedNames;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Model;

namespace HaActors.Host.ListedNames;

/// <summary>
/// Applies the listed names of sites on this node: reads their files, stores their table, gives them to the proxy with their certificates,
/// and selects the orders that are due. One per process. Thread-safe.
/// </summary>
internal sealed class NameService
{
    // A sweep visits all names, for the changes that only time causes, and polls their renewal windows.
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly ChangedKeys _written = new();
    private readonly ConcurrentQueue<TaskCompletionSource> _waiting = [];
    private readonly AcmeContext _context;
    private readonly NameTable _table;
    private readonly ListedHosts _hosts;
    private readonly StateFile<StoredNames> _file;
    private readonly Action _requestPass;
    private readonly NameFiles _files;
    private readonly ListedCertificates _certificates;
    private volatile NameCatalog? _latest;
    private NameCatalog? _applied;
    private Task _readingWindows = Task.CompletedTask;
    private long _sweptAt;
    private bool _areWindowsDue;

    /// <param name="path">The path of the state file.</param>
    /// <param name="requestPass">Makes the owner call <see cref="Update"/> soon. It must not block.</param>
    public NameService(AcmeContext context, NameTable table, ListedHosts hosts, string path, Action requestPass)
    {
        _context = context;
        _table = table;
        _hosts = hosts;
        _requestPass = requestPass;
        _file = new StateFile<StoredNames>(path, new NameFormat(), context.Problems, context.Logger);
        _certificates = new ListedCertificates(context, requestPass);
        _sweptAt = context.Time.GetTimestamp();
        var stored = _file.Load();
        _files = new NameFiles(context, table, stored?.Files ?? []);
        table.Merge(stored?.Names ?? []);
        table.Changed += (entries, _) =>
        {
            foreach (var entry in entries)
                _written.Add(entry.Name);
            requestPass();
        };
    }

    /// <summary>Returns the copy of a downloaded list, or null.</summary>
    public Func<ListDownload, byte[]?> ReadCopy { private get; set; } = _ => null;

    /// <summary>Returns the catalog for a configuration, which may be newer than that of the last <see cref="Update"/>.</summary>
    public NameCatalog CatalogOf(NodeConfiguration settings) =>
        _latest is { IsOutdated: false } known && ReferenceEquals(known.Settings, settings)
            ? known
            : _latest = new NameCatalog(settings, _table, list => ReadCopy(list));

    /// <summary>Completes after the next <see cref="Update"/>.</summary>
    public Task WhenUpdated()
    {
        var updated = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Enqueue(updated);
        _requestPass();
        return updated.Task;
    }

    /// <summary>Applies what has changed. Returns the orders to make now.</summary>
    public List<ConfiguredCertificate> Update(NodeConfiguration settings)
    {
        List<TaskCompletionSource> waiting = [];
        while (_waiting.TryDequeue(out var each))
            waiting.Add(each);
        try
        {
            lock (_lock)
            {
                Apply(CatalogOf(settings));
                return _certificates.Orders.Select(settings);
            }
        }
        finally
        {
            waiting.ForEach(each => each.SetResult());
        }
    }

    /// <summary>Starts the lookups and requests that are due. The task completes when they have ended.</summary>
    public Task RunAsync(NodeConfiguration settings, CancellationToken stop)
    {
        lock (_lock)
        {
            var resolving = _certificates.ResolveAsync(settings, stop);
            if (!_areWindowsDue || !_readingWindows.IsCompleted)
                return resolving;
            _areWindowsDue = false;
            return Task.WhenAll(resolving, _readingWindows = _certificates.ReadWindowsAsync(settings, stop));
        }
    }

    /// <inheritdoc cref="CertificateIndex.Find"/>
    public AcmeCertificate? FindCertificate(string name)
    {
        lock (_lock)
            return _certificates.Index.Find(name);
    }

    /// <summary>Applies the removals that a site's files on this node wait with, and returns their number.</summary>
    public int AcceptRemovals(NameCatalog catalog, NameListSettings list)
    {
        lock (_lock)
        {
            var held = _files.CountHeld(list.Site.Name);
            if (held > 0)
            {
                _files.Accept(catalog, list);
                Save();
            }

            return held;
        }
    }

    /// <param name="name">Null for all names, and the invalid lines.</param>
    public List<NameRow> ListRows(NodeConfiguration settings, string? name)
    {
        var catalog = CatalogOf(settings);
        lock (_lock)
        {
            IEnumerable<string> names = name is null ? [.. catalog.Names.Order(StringComparer.Ordinal)] : [name];
            var claims = names.SelectMany(catalog.FindClaims);
            var invalid = name is null ? catalog.InvalidLines.Concat(_files.InvalidLines) : [];
            return [.. claims.Select(claim => Describe(claim, settings)), .. invalid.Select(NameRow.Of)];
        }
    }

    /// <summary>Stores the changes that no <see cref="Update"/> has seen.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            if (!_written.IsEmpty)
                Save();
        }
    }

    private void Apply(NameCatalog catalog)
    {
        var haveFilesChanged = _files.Poll(catalog);
        var written = _written.Take().ToHashSet();
        if (haveFilesChanged || written.Count > 0)
            Save();

        var changed = _certificates.TakeChanged();
        changed.UnionWith(written);
        var isSweepDue = _context.Time.GetElapsedTime(_sweptAt) >= SweepInterval;
        if (catalog != _applied || isSweepDue)
            changed.UnionWith(catalog.Names.Concat(_hosts.All.Select(host => host.Name)));
        if (isSweepDue)
        {
            _sweptAt = _context.Time.GetTimestamp();
            _areWindowsDue = true;
        }

        _applied = catalog;
        Install(changed, written, catalog);
        _certificates.ReportEndangered();
    }

    private void Install(HashSet<string> changed, HashSet<string> written, NameCatalog catalog)
    {
        List<ListedHost> hosts = [];
        List<string> removed = [];
        foreach (var name in changed)
        {
            var claim = catalog.FindServed(name);
            var certificate = CertificateIndex.TryParse(_certificates.Update(name, claim, isNew: written.Contains(name)));
            var host = claim is null ? null : new ListedHost(name, claim.Site, claim.List!.Site.Frontend, certificate);
            if (host == _hosts.Find(name))
                continue;
            if (host is null)
                removed.Add(name);
            else
                hosts.Add(host);
        }

        _hosts.Change(hosts, removed);
    }

    private NameRow Describe(NameClaim claim, NodeConfiguration settings)
    {
        if (claim is not { IsServed: true, List.Acme: not null })
            return NameRow.Of(claim);
        var state = _certificates.Read(claim);
        var wait = state.MayOrder && state.DueAt <= state.Now ? _certificates.Orders.FindWait(state, settings) : null;
        return NameRow.Of(state, wait, _context.Table.Peers.ReasonNotToOrder(_context.Time));
    }

    // A failed write is reported and repeated.
    private void Save()
    {
        _ = _file.SaveAsync(new StoredNames(NameFormat.Version, [.. _table.Entries], [.. _files.Seen]));
        _file.Flush();
    }
}
