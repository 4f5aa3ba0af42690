using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model;

namespace HaActors.Host.ListedNames;

/// <summary>
/// Selects the few listed names that the <see cref="Renewer"/> considers, so that its passes do not grow with the names. It is derived from
/// the replicated tables, and so is alike on all nodes. Used by one thread at a time.
/// </summary>
internal sealed class OrderQueue(AcmeContext context)
{
    // Applies separately to renewals, so that they never wait for new names.
    private const int MaxSelected = 2 * AccountScheduler.MaxConcurrentOrders;

    // With fewer names, a domain cannot reach the CA's weekly limit, and needs no record.
    private const int MinNamesOfLargeDomain = 10;

    private readonly AccountLimits _limits = new(context);
    private readonly Dictionary<string, CertificateState> _states = [];
    private readonly Dictionary<string, int> _domainSizes = [];
    private readonly Dictionary<string, DateTimeOffset> _wakeTimes = [];
    private readonly SortedSet<(DateTimeOffset Time, string Name)> _sleeping = [];
    private readonly SortedSet<Rank> _dueRenewals = [], _dueOrders = [];
    private readonly HashSet<string> _selected = [];

    public IEnumerable<CertificateState> States => _states.Values;

    public CertificateState? Find(string name) => _states.GetValueOrDefault(name);

    public void Update(CertificateState state)
    {
        var name = state.Claim.Name;
        var wasSelected = _selected.Contains(name);
        Remove(name);
        _states[name] = state;
        CountInDomain(name, 1);
        if (!state.MayOrder)
            return;
        if (state.DueAt > state.Now)
            Sleep(name, state.IsValid && state.Served!.NotAfter < state.DueAt ? state.Served.NotAfter : state.DueAt);
        else if (wasSelected)
            _selected.Add(name);
        else
            QueueOf(state).Add(Rank.Of(state));
    }

    public void Remove(string name)
    {
        if (!_states.Remove(name, out var state))
            return;
        CountInDomain(name, -1);
        QueueOf(state).Remove(Rank.Of(state));
        _selected.Remove(name);
        if (_wakeTimes.Remove(name, out var time))
            _sleeping.Remove((time, name));
    }

    /// <summary>Returns the names that need an <see cref="Update"/>, because their time has come.</summary>
    public List<string> ListAwake(DateTimeOffset now) => [.. _sleeping.TakeWhile(each => each.Time <= now).Select(each => each.Name)];

    /// <summary>Returns the orders to make now. An order stays among them until it has ended.</summary>
    public List<ConfiguredCertificate> Select(NodeConfiguration services)
    {
        _selected.RemoveWhere(name => TrySleepForLimit(_states[name], services));
        Fill(_dueRenewals, services);
        Fill(_dueOrders, services);
        return [.. _selected.Select(name => _states[name]).OrderBy(Rank.Of).Select(state => Describe(state, services))];
    }

    public ConfiguredCertificate Describe(CertificateState state, NodeConfiguration services) => new(state.Settings, services)
    {
        IsInLargeDomain = _domainSizes.GetValueOrDefault(LetsEncrypt.GetRegisteredDomain(state.Claim.Name)) >= MinNamesOfLargeDomain,
    };

    /// <summary>Returns the CA's limit that postpones an order which is due, or null.</summary>
    public OrderWait? FindWait(CertificateState state, NodeConfiguration services) =>
        state.Renewal.IsOrdering ? null : _limits.FindWait(Describe(state, services), state.Own, state.Renewal);

    private void Fill(SortedSet<Rank> due, NodeConfiguration services)
    {
        for (var room = MaxSelected - _selected.Count(name => QueueOf(_states[name]) == due); room > 0 && due.Count > 0;)
        {
            var name = due.Min.Name;
            due.Remove(due.Min);
            if (TrySleepForLimit(_states[name], services))
                continue;
            _selected.Add(name);
            room--;
        }
    }

    private bool TrySleepForLimit(CertificateState state, NodeConfiguration services)
    {
        if (FindWait(state, services) is not { } wait)
            return false;
        Sleep(state.Claim.Name, wait.Until);
        return true;
    }

    private void Sleep(string name, DateTimeOffset until) => _sleeping.Add((_wakeTimes[name] = until, name));

    private SortedSet<Rank> QueueOf(CertificateState state) => state.IsRenewal ? _dueRenewals : _dueOrders;

    private void CountInDomain(string name, int change)
    {
        var domain = LetsEncrypt.GetRegisteredDomain(name);
        if ((_domainSizes[domain] = _domainSizes.GetValueOrDefault(domain) + change) == 0)
            _domainSizes.Remove(domain);
    }

    /// <summary>First attempts precede repeated ones. Then the earliest expiry goes first, and then the oldest name.</summary>
    private readonly record struct Rank(DateTimeOffset RetryAt, DateTimeOffset Expiry, long Since, string Name) : IComparable<Rank>
    {
        public static Rank Of(CertificateState state) =>
            new(state.Renewal.RetryAt, state.Served?.NotAfter ?? default, state.Claim.Since, state.Claim.Name);

        public int CompareTo(Rank other) =>
            (RetryAt, Expiry, Since).CompareTo((other.RetryAt, other.Expiry, other.Since)) is not 0 and var order
                ? order
                : string.CompareOrdinal(Name, other.Name);
    }
}
