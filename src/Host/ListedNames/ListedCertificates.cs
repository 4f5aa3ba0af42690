using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.ListedNames;

/// <summary>
/// Follows the certificates of the listed names: which one serves each name, and which orders are due. It visits only the names that have
/// changed. Used by one thread at a time.
/// </summary>
internal sealed class ListedCertificates
{
    private const string ProblemPrefix = "renewal ";

    private readonly AcmeContext _context;
    private readonly DnsChecks _dns;
    private readonly ChangedKeys _changedRecords = new(), _resolved = new(), _corrected = new();
    private readonly Dictionary<string, string> _nameById = [];
    private readonly Dictionary<string, string> _endangeredSites = [];
    private readonly Dictionary<string, RenewalWindows> _windows = [];
    private bool _hasEndangeredChanged;

    /// <param name="requestPass">Called on any thread when a lookup has a new result.</param>
    public ListedCertificates(AcmeContext context, Action requestPass)
    {
        _context = context;
        Index = new CertificateIndex(context.Table);
        Orders = new OrderQueue(context);
        _dns = new DnsChecks(context, (name, previous) =>
        {
            if (previous is { Fault: not null, IsUnknown: false })
                _corrected.Add(name);
            _resolved.Add(name);
            requestPass();
        });
        context.Table.RecordChanged += _changedRecords.Add;
        foreach (var entry in context.Table.Entries.Concat(context.Table.ListedEntries))
            _changedRecords.Add(entry.Id);
    }

    public CertificateIndex Index { get; }

    public OrderQueue Orders { get; }

    /// <summary>Returns the names whose state may have changed since the last call.</summary>
    public HashSet<string> TakeChanged()
    {
        _context.Table.WriteUnlessChanged([.. _corrected.Take().Select(EndBackoff).OfType<AcmeRenewal>()], _context.Node);
        HashSet<string> names = [.. _resolved.Take(), .. Orders.ListAwake(_context.Time.GetUtcNow())];
        foreach (var id in _changedRecords.Take())
        {
            names.UnionWith(Index.Update(id));
            if (_nameById.TryGetValue(id, out var name))
                names.Add(name);
            // An operator may have ended the hold.
            if (id.StartsWith(AcmeTable.HoldPrefix, StringComparison.Ordinal))
                names.UnionWith(_nameById.Values);
        }

        return names;
    }

    /// <summary>Returns the certificate that serves a name, or null.</summary>
    /// <param name="claim">Null if no site serves the name.</param>
    /// <param name="isNew">True if it has just been added, or added again.</param>
    public AcmeCertificate? Update(string name, NameClaim? claim, bool isNew)
    {
        if (Orders.Find(name) is { } previous)
            _nameById.Remove(previous.Settings.Id);
        _hasEndangeredChanged |= _endangeredSites.Remove(name);
        if (claim?.List?.Acme is null)
        {
            Orders.Remove(name);
            _dns.Forget(name);
            return null;
        }

        var state = Read(claim);
        _nameById[state.Settings.Id] = name;
        Orders.Update(state);
        if (state.NeedsLookup)
            _dns.Watch(name, claim.List, restarts: isNew);
        else
            _dns.Forget(name);
        _hasEndangeredChanged |= state.IsEndangered && _endangeredSites.TryAdd(name, claim.Site);
        return state.Served;
    }

    /// <param name="claim">Its site must use ACME.</param>
    public CertificateState Read(NameClaim claim)
    {
        var settings = claim.List!.Acme! with { Names = [claim.Name] };
        var now = _context.Time.GetUtcNow();
        var own = _context.Table.Find<AcmeCertificate>(settings.Id);
        var served = own?.NotAfter > now ? own : Index.Find(claim.Name);
        return new CertificateState(claim, settings, own, served, _context.Table.RenewalOf(settings.Id), _dns.Find(claim.Name), now);
    }

    /// <inheritdoc cref="DnsChecks.RunAsync"/>
    public Task ResolveAsync(NodeConfiguration services, CancellationToken stop) => _dns.RunAsync(services, stop);

    /// <summary>Polls the renewal windows of all names. Call it again only after its task has completed.</summary>
    public Task ReadWindowsAsync(NodeConfiguration services, CancellationToken stop)
    {
        var byAccount = Orders.States.Where(state => state.IsRenewal).Select(state => new ConfiguredCertificate(state.Settings, services))
            .ToLookup(each => each.AccountId);
        _windows.Keys.Where(id => !byAccount.Contains(id)).ToList().ForEach(id => _windows.Remove(id));
        foreach (var account in byAccount)
            _windows.TryAdd(account.Key, new RenewalWindows(_context));
        return Task.WhenAll(byAccount.Select(account => _windows[account.Key].RunAsync([.. account], stop)));
    }

    /// <summary>Raises one warning for each site, whatever the number of its names.</summary>
    public void ReportEndangered()
    {
        if (!_hasEndangeredChanged)
            return;
        _hasEndangeredChanged = false;
        var bySite = _endangeredSites.CountBy(each => ProblemPrefix + each.Value).ToDictionary();
        _context.Problems.Clear(
            ProblemKind.ListedNames,
            subject => subject.StartsWith(ProblemPrefix, StringComparison.Ordinal) && !bySite.ContainsKey(subject));
        foreach (var (subject, count) in bySite)
        {
            var text = $"Cannot renew the certificates of {count} of the listed names of {subject[ProblemPrefix.Length..]}, "
                + "although their DNS leads here. See haactors name show --state failing.";
            _context.Problems.Raise(ProblemKind.ListedNames, subject, text);
        }
    }

    private AcmeRenewal? EndBackoff(string name)
    {
        if (Orders.Find(name) is not { } known || Read(known.Claim) is not { LeadsHere: true, Renewal: var renewal, Now: var now })
            return null;
        return RenewalPolicy.CanRetryEarly(renewal, now) ? RenewalPolicy.KeepFailureLimit(renewal.RetryNow(), now) : null;
    }
}
