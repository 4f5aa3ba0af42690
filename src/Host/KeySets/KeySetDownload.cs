using System.Collections.Immutable;
using HaActors.Net.Common;
using HaActors.Net.Downloads;
using HaActors.Net.Model;
using HaActors.Proxy.Jwt;

namespace HaActors.Host.KeySets;

/// <summary>Downloads the key set of one source. Calls must not overlap.</summary>
/// <param name="trustedRoots">See <see cref="HttpsDownload.TrustedRoots"/>.</param>
internal sealed class KeySetDownload(KeySetSource source, string trustedRoots)
{
    private const int MaxBytes = 256 << 10;
    private const int MaxReasonLength = 140;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private string? _url = source.IsIssuer ? null : source.Url;

    /// <summary>Returns the usable keys, of which there may be none.</summary>
    /// <param name="rediscovers">False to use the URL that the discovery document had last time.</param>
    /// <exception cref="DownloadException">There is no valid key set.</exception>
    public async Task<ImmutableArray<JwtKey>> GetAsync(bool rediscovers, CancellationToken cancel)
    {
        if (source.IsIssuer && (rediscovers || _url is null))
            await DiscoverAsync(cancel);
        return await GetAsync(_url!, content => KeySetParser.ParseSet(content, allowsSecrets: false), cancel);
    }

    private async Task DiscoverAsync(CancellationToken cancel)
    {
        var document = $"{source.Url.TrimEnd('/')}/.well-known/openid-configuration";
        try
        {
            _url = await GetAsync(document, content => KeySetParser.ParseDiscovery(content, source.Url), cancel);
        }
        catch (DownloadException) when (_url is not null)
        {
            // The key set may still be available, and a removed key must not outlast a broken document.
        }
    }

    // The request is not conditional: the set is small, and a peer may have replaced this node's copy.
    private async Task<T> GetAsync<T>(string url, Func<byte[], T> parse, CancellationToken cancel)
    {
        var download = new HttpsDownload(new Uri(url), MaxBytes) { Timeout = Timeout, TrustedRoots = trustedRoots };
        try
        {
            return parse((await download.GetAsync(cancel: cancel))!.Content);
        }
        catch (FormatException error)
        {
            throw new DownloadException(PrintableText.Truncate(PrintableText.From(error.Message), MaxReasonLength));
        }
    }
}
