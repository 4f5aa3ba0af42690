namespace HaActors.Proxy.Waiting;

/// <summary>Limits what one pass can get, because crawlers could share it. All loops use one instance.</summary>
internal sealed class PassUsage
{
    // The clock of these two is the number of the servers' responses, so a pass gets a quarter of them, however fast the servers are. A
    // visitor opens some tabs, and a page has many parts.
    private readonly PassBuckets _navigations = new(interval: 4, burst: 20);
    private readonly PassBuckets _others = new(interval: 4, burst: 150);

    /// <summary>The waiting pages that count against no rate limit. It allows about ten tabs. Its clock is the loop time.</summary>
    public PassBuckets FreeRefreshes { get; } = new(interval: 300, burst: 30);

    /// <summary>The requests with one redirect pass. Its clock is the loop time.</summary>
    public PassBuckets Redirects { get; } = new(interval: PassCookie.RedirectSeconds * 1000, burst: 5);

    /// <summary>Counts a request. Returns false, and counts nothing, if the pass is overused.</summary>
    /// <param name="responses">The servers' responses so far.</param>
    public bool TryCharge(uint id, bool isNavigation, long responses) => (isNavigation ? _navigations : _others).TryCharge(id, responses);

    /// <summary>True if <see cref="TryCharge"/> would refuse either kind of request.</summary>
    public bool IsOverused(uint id, long responses) => _navigations.IsFull(id, responses) || _others.IsFull(id, responses);

    /// <summary>Takes back the charge of a navigation that has reached no server.</summary>
    public void Refund(uint id) => _navigations.Refund(id);
}
