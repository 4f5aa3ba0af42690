using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Cache;

/// <summary>What the headers of a response allow a shared cache to do (RFC 9111 sections 3 and 4.2). Times are in milliseconds.</summary>
internal readonly struct ResponsePolicy
{
    private readonly CacheDirectives _directives;
    private readonly long? _lifetime;       // null if the response states none
    private readonly bool _isPrivate;
    private readonly bool _setsCookie;
    private readonly bool _hasValidator;
    private readonly Audience _author;

    /// <param name="age">The value of the Age header.</param>
    /// <param name="author">The audience of the request that has fetched the response.</param>
    public ResponsePolicy(int status, ReadOnlySpan<byte> lines, long age, Audience author)
    {
        _author = author;
        Status = status;
        InitialAge = age;
        var targeted = default(CacheDirectives);
        foreach (var line in new HeaderLines(lines))
        {
            if (line.Is("cache-control"u8))
                _directives.Add(line.Value);
            else if (line.Is("cdn-cache-control"u8))
                targeted.Add(line.Value);
            _setsCookie |= line.Is("set-cookie"u8);
            _hasValidator |= line.Is("etag"u8) || line.Is("last-modified"u8);
        }

        // A valid CDN-Cache-Control replaces Cache-Control and Expires (RFC 9213 section 2.2). Only private always counts.
        _isPrivate = _directives.Private || targeted.Private;
        var isTargeted = targeted is { HasAny: true, IsIrregular: false };
        if (isTargeted)
            _directives = targeted;
        _lifetime = _directives.NoCache ? 0 : _directives.SharedMaxAge ?? _directives.MaxAge;
        if (!isTargeted)
            _lifetime ??= ReadExpires(lines);
    }

    public int Status { get; }

    public long InitialAge { get; }

    // RFC 9110 section 15.1.
    private bool IsCacheableByDefault => Status is 200 or 203 or 204 or 300 or 301 or 308 or 404 or 405 or 410 or 414 or 501;

    private bool IsStatusKnown => Status is (>= 200 and <= 205) or (>= 300 and <= 308) or (>= 400 and <= 417) or (>= 500 and <= 505);

    // RFC 9111 section 3.5.
    private bool AllowsAuthenticated => _directives.Public || _directives.MustRevalidate || _directives.SharedMaxAge is not null;

    // Express sends "public, max-age=0" with any download, also after it has checked a login.
    private bool IsForEveryone => (_directives.Public || _directives.SharedMaxAge is not null) && _lifetime > 0;

    // A lifetime of 0 leaves each request to the server, which may be how it checks access.
    private bool OutlivesServers => _lifetime != 0 && (_author == Audience.Anonymous || IsForEveryone);

    private bool ForbidsStale => _directives.NoCache || _directives.MustRevalidate || _directives.ProxyRevalidate;

    /// <summary>Returns how long after its arrival the response is fresh. Negative if it had expired before.</summary>
    public long GetFreshTime(CacheSettings settings) =>
        Math.Min((_lifetime ?? ToMilliseconds(settings.DefaultMaxAge)) - InitialAge, ToMilliseconds(settings.MaxAge));

    /// <summary>Returns how long after its expiry the response may be served for a reason.</summary>
    public long GetStaleTime(CacheResult reason, CacheSettings settings)
    {
        if (ForbidsStale)
            return 0;
        if (reason == CacheResult.StaleWhileRevalidate)
            return _directives.StaleWhileRevalidate ?? 0;
        if (_directives.StaleIfError is { } allowed)
            return allowed;
        // s-maxage implies proxy-revalidate (RFC 9111 section 5.2.2.10), unless the response itself allows more.
        if (_directives.SharedMaxAge is not null)
            return 0;
        var ifError = ToMilliseconds(settings.StaleIfError);
        return reason == CacheResult.StaleIfDown && OutlivesServers ? Math.Max(ifError, ToMilliseconds(settings.StaleIfDown)) : ifError;
    }

    /// <summary>True if the response may be served to such a request.</summary>
    public bool IsSharedWith(Audience audience) => audience switch
    {
        Audience.Anonymous => true,
        // A personal page often has only a validator, or no cache headers at all.
        Audience.Identified => _lifetime > 0 || (_lifetime == 0 && _directives.Public),
        _ => AllowsAuthenticated && IsSharedWith(Audience.Identified),
    };

    /// <param name="variesByCredentials">See <see cref="CacheRequest.IsCoveredBy"/>.</param>
    public NotStoredReason FindObstacle(bool variesByCredentials, CacheSettings settings)
    {
        // These describe the request rather than the resource.
        if (Status is < 200 or 206 or 304 or 400 or 401 or 407 or 408 or 412 or 413 or 416 or 417 or 421 or 428 or 429 or 431 or 511)
            return NotStoredReason.Status;
        if (_directives.MustUnderstand ? !IsStatusKnown : _directives.NoStore)
            return NotStoredReason.NoStore;
        if (_isPrivate)
            return NotStoredReason.Private;
        if (_setsCookie)
            return NotStoredReason.SetCookie;
        if (_author != Audience.Authenticated && !IsSharedWith(_author))
            return NotStoredReason.NoFreshness;
        if (_author != Audience.Anonymous && !IsForEveryone && !(variesByCredentials && IsSharedWith(Audience.Identified)))
            return NotStoredReason.Authenticated;
        if (_lifetime is null && settings.DefaultMaxAge == TimeSpan.Zero)
            return NotStoredReason.NoFreshness;
        if (_lifetime is null or 0 && !IsCacheableByDefault)
            return NotStoredReason.Status;
        // A file that was missing during a deployment must not stay missing for default-max-age.
        if (_lifetime is null && Status >= 400)
            return NotStoredReason.NoFreshness;
        var hasUse = GetFreshTime(settings) > 0 || _hasValidator || _directives.StaleWhileRevalidate > 0 || _directives.StaleIfError > 0;
        return hasUse ? NotStoredReason.None : NotStoredReason.NoFreshness;
    }

    private static long ToMilliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>An invalid Expires means that the response has expired (RFC 9111 section 5.3).</summary>
    private static long? ReadExpires(ReadOnlySpan<byte> lines)
    {
        if (!HeaderLines.TryFind(lines, "expires"u8, out var text))
            return null;
        if (HttpDate.Parse(text) is not { } expires)
            return 0;
        HeaderLines.TryFind(lines, "date"u8, out var date);
        return Math.Max(0, ToMilliseconds(expires - (HttpDate.Parse(date) ?? DateTime.UtcNow)));
    }
}
