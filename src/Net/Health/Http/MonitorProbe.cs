using System.Text.RegularExpressions;
using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>
/// Requests the URL of a site's monitor from its folder or from one server, whichever a visitor would get it from. Follows no redirect.
/// Every response that fails is <see cref="ProbeCode.L7STS"/>, so that its duration counts as work of the server.
/// </summary>
internal sealed class MonitorProbe(CheckSettings check, PageProbeSettings page, ProbeTarget server, FolderPages folders, TimeProvider time)
    : IProbe
{
    private const int Ok = 200, NotFound = 404;

    private readonly HttpProbeSettings _request =
        page.Request with { Host = page.Request.Host ?? server.FormatAuthority(page.Request.Tls is null ? 80 : 443) };

    private string Path => _request.Uri.Split('?')[0];

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        if (page.Pool.Folder is not { } folder)
            return await RequestAsync([], cancel).ConfigureAwait(false);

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
                ? await RequestAsync(ListPhpVariables(php, root, name), cancel).ConfigureAwait(false)
                : Evaluate(NotFound, "");
        }

        return found.Status != Ok && page.Pool is { Route.Target: RouteTarget.Servers, Php: null }
            ? await RequestAsync([], cancel).ConfigureAwait(false)
            : Evaluate(found.Status, found.Text);
    }

    private async Task<ProbeResult> RequestAsync(PhpVariable[] variables, CancellationToken cancel)
    {
        if (page.Pool.UsesHttp2)
        {
            var stream = new Http2Request(check, _request, server, time) { AllowsLargePage = true };
            var response = await stream.RunAsync(cancel).ConfigureAwait(false);
            return response.Ok ? Evaluate(stream.LastStatus, stream.LastText) : response;
        }

        // PHP's routers get the URL with its prefix.
        var request = variables.Length == 0 ? _request : _request with { Uri = page.MonitorUrl!, PhpVariables = [.. variables] };
        var probe = new HttpProbe(check, request, server, time);
        var result = await probe.RunAsync(cancel).ConfigureAwait(false);
        return result.Code switch
        {
            ProbeCode.L7OK or ProbeCode.L7STS => result with { Detail = $"status {probe.LastStatus}" },
            ProbeCode.L7RSP when probe.LastStatus > 0 => result with { Code = ProbeCode.L7STS },
            _ => result,
        };
    }

    private ProbeResult Evaluate(int status, string text)
    {
        if (!_request.Statuses.Any(range => status >= range.Min && status <= range.Max))
            return new(ProbeCode.L7STS, $"status {status}", default);
        return text.Contains(_request.ExpectedText, StringComparison.Ordinal)
            ? new(ProbeCode.L7OK, $"status {status}", default)
            : new(ProbeCode.L7STS, ProbeText.Shorten($"no \"{ProbeText.ToPrintable(_request.ExpectedText)}\""), default);
    }

    private PhpVariable[] ListPhpVariables(PhpSettings php, string realRoot, string script)
    {
        var root = (php.Root.Length > 0 ? php.Root : realRoot).TrimEnd('/');
        var path = Uri.UnescapeDataString(Path);
        PhpVariable[] scheme = page.IsSecure ? [new("HTTPS", "on"), new("SERVER_PORT", "443")] : [];
        return
        [
            new("DOCUMENT_ROOT", root), new("SCRIPT_FILENAME", root + script), new("SCRIPT_NAME", page.Pool.Route?.StrippedPrefix + script),
            new("PATH_INFO", path.StartsWith($"{script}/", StringComparison.Ordinal) ? path[script.Length..] : ""),
            new("REQUEST_SCHEME", page.IsSecure ? "https" : "http"), .. scheme, .. php.Variables,
        ];
    }
}
