using System.Text.RegularExpressions;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>Requests one URL of a site's monitor from its folder or from one server, whichever a visitor would get it from.</summary>
internal sealed class MonitorProbe(CheckSettings check, PageProbeSettings page, ProbeTarget server, FolderPages folders, TimeProvider time)
    : IProbe
{
    private const int Ok = 200, NotFound = 404;

    private readonly HttpProbeSettings _request =
        page.Request with { Host = page.Request.Host ?? server.FormatAuthority(page.Request.Tls is null ? 80 : 443) };

    /// <summary>Returns the query that a template of PHP's fallback gives a request.</summary>
    public Func<string, PageProbeSettings, string>? ExpandQuery { get; init; }

    private string Path => _request.Uri.Path;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        if (page.Pool.Folder is not { } folder)
            return await RequestAsync(ListProgramVariables(), cancel).ConfigureAwait(false);

        FolderPage found;
        using var timeout = new CancellationTokenSource(check.Timeout, time);
        try
        {
            found = await folders.FindAsync(folder, Path, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            return new(ProbeCode.L7RSP, $"the folder cannot be read: {error.Message}", default);
        }

        if (found.Script is var (root, name) && page.Pool.Php is { } php)
        {
            return Regex.IsMatch(name, php.Scripts)
                ? await RequestAsync(ListPhpVariables(php, root, name, found.IsFallback), cancel).ConfigureAwait(false)
                : Evaluate(NotFound, "");
        }

        return found.Status != Ok && page.Pool is { Route.Target: RouteTarget.Servers, Php: null }
            ? await RequestAsync([], cancel).ConfigureAwait(false)
            : Evaluate(found.Status, found.Text);
    }

    private Task<ProbeResult> RequestAsync(PhpVariable[] variables, CancellationToken cancel)
    {
        // PHP's routers get the URL with its prefix.
        var url = page.MonitorUrl!.Value;
        var request = variables.Length == 0 ? _request : _request with { Uri = url, PhpVariables = [.. variables] };
        return page.Pool.UsesHttp2
            ? new Http2MonitorRequest(check, page with { Request = _request }, server, time).SendAsync(cancel)
            : new Http1MonitorRequest(check, page with { Request = request }, server, time).SendAsync(cancel);
    }

    private ProbeResult Evaluate(int status, string text) => MonitorRequest.Evaluate(_request, new(status), text);

    private PhpVariable[] ListProgramVariables() => page.Pool.Php is { } php
        ? [.. PhpCheckScript.Select(Path, php, folder: null, page.Pool.Route?.StrippedPrefix ?? ""), .. ListScheme(), .. php.Variables]
        : [];

    private PhpVariable[] ListScheme() =>
        page.IsSecure ? [new("REQUEST_SCHEME", "https"), new("HTTPS", "on"), new("SERVER_PORT", "443")] : [new("REQUEST_SCHEME", "http")];

    private PhpVariable[] ListPhpVariables(PhpSettings php, string realRoot, string script, bool isFallback)
    {
        var root = (php.Root.Length > 0 ? php.Root : realRoot).TrimEnd('/');
        var path = Uri.UnescapeDataString(Path);
        PhpVariable[] query = isFallback && php.FallbackQuery.Length > 0 && ExpandQuery is not null
            ? [new("QUERY_STRING", ExpandQuery(php.FallbackQuery, page with { Request = _request }))]
            : [];
        return
        [
            new("DOCUMENT_ROOT", root), new("SCRIPT_FILENAME", root + script), new("SCRIPT_NAME", page.Pool.Route?.StrippedPrefix + script),
            new("PATH_INFO", path.StartsWith($"{script}/", StringComparison.Ordinal) ? path[script.Length..] : ""),
            .. ListScheme(), .. query, .. php.Variables,
        ];
    }
}
