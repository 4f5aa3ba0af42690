using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>
/// Fetches a page from one server, and follows its redirects within the site. Any status below 500 passes. Each request has the check's
/// timeout, and goes to that server whatever a redirect names.
/// </summary>
internal sealed class PageProbe(CheckSettings check, PageProbeSettings page, ProbeTarget server, TimeProvider time) : IProbe
{
    private const int MaxRedirects = 4;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var request = page.Request with { Host = page.Request.Host ?? server.FormatAuthority(page.Request.Tls is null ? 80 : 443) };
        HashSet<string> visited = [request.Host + request.Uri.Text];
        while (true)
        {
            var (result, status, location) = await FetchAsync(request, cancel).ConfigureAwait(false);
            if (status >= 500)
                return result with { Code = ProbeCode.L7STS, Detail = $"status {status}" };
            if (visited.Count > MaxRedirects || Follow(request, location) is not { } next || !visited.Add(next.Host + next.Uri.Text))
                return status > 0 ? result with { Page = result.Page ?? new(status) } : result;
            request = next;
        }
    }

    private async Task<Response> FetchAsync(HttpProbeSettings request, CancellationToken cancel)
    {
        if (page.Pool.UsesHttp2)
        {
            var stream = new Http2Request(check, request, server, time);
            return new(await stream.RunAsync(cancel).ConfigureAwait(false), stream.LastStatus, stream.LastLocation);
        }

        var probe = new HttpProbe(check, request with { PhpVariables = [.. ListPhpVariables(request.Uri.Text)] }, server, time);
        return new(await probe.RunAsync(cancel).ConfigureAwait(false), probe.LastStatus, probe.LastLocation);
    }

    private PhpVariable[] ListPhpVariables(string uri)
    {
        if (page.Pool is not { Php: { } php, Folder: var folder })
            return [];
        PhpVariable[] scheme = page.IsSecure ? [new("HTTPS", "on"), new("SERVER_PORT", "443")] : [];
        return [.. PhpCheckScript.Select(uri, php, folder, page.Pool.Route?.StrippedPrefix ?? ""), .. scheme, .. php.Variables];
    }

    /// <summary>Returns null if there is no redirect, or it leaves the site.</summary>
    private HttpProbeSettings? Follow(HttpProbeSettings request, string? location)
    {
        if (location is null || !Uri.TryCreate($"http://{request.Host}{request.Uri.Text}", UriKind.Absolute, out var current)
            || !Uri.TryCreate(current, location, out var next) || next.Scheme is not ("http" or "https"))
        {
            return null;
        }

        var isAlias = page.Aliases.Contains(next.Authority);
        if (!isAlias && next.Authority != current.Authority && next.Authority != server.FormatAuthority(0))
            return null;
        var prefix = page.Pool.Route?.StrippedPrefix ?? "";
        var uri = next.PathAndQuery;
        if (uri.StartsWith($"{prefix}/", StringComparison.Ordinal))
            uri = uri[prefix.Length..];
        return MayRun(uri) ? request with { Uri = uri, Host = isAlias ? next.Authority : request.Host } : null;
    }

    // A redirect must not run a script that the proxy would refuse to a visitor.
    private bool MayRun(string uri)
    {
        if (page.Pool.Php is not { } php)
            return true;
        var path = uri.Split('?')[0];
        var script = ListPhpVariables(uri).First(variable => variable.Name == "SCRIPT_NAME").Value;
        return !path.Contains('%') && !path.Contains("/.", StringComparison.Ordinal) && Regex.IsMatch(script, php.Scripts);
    }

    private sealed record Response(ProbeResult Result, int Status, string? Location);
}
