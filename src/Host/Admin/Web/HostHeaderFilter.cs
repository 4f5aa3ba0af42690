using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Admin;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// Protects status pages that require no login from DNS rebinding, in which an attacker's site points its own host name at this address and
/// reads the pages through an operator's browser. Browsers must therefore send a known name in the Host header. Other programs may use any
/// name. Thread-safe.
/// </summary>
/// <param name="named">Additional allowed host names from the configuration; "*" allows all.</param>
internal sealed class HostHeaderFilter(string node, ImmutableArray<string> named, EventTally tally)
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _names = new([.. named, node, Environment.MachineName, "localhost"], StringComparer.OrdinalIgnoreCase);

    /// <summary>The machine's fully qualified name, resolved lazily because that may need DNS.</summary>
    private readonly Lazy<Task<string>> _fullName = new(ResolveFqdnAsync);

    /// <summary>Responds with 403 if a browser used an unknown name.</summary>
    public async Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var host = context.Request.Host.Host;
        if (!IsBrowser(context.Request.Headers) || _names.Contains("*") || await IsAllowedHostAsync(host))
        {
            await next(context);
            return;
        }

        tally.Increment("pages", "refused", "foreign host name");
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync("unknown host name: use the node's IP address, or add the name to ha.admin.http.hosts\n");
    }

    /// <summary>
    /// Guesses from the headers whether the client is a browser. A page's script can replace User-Agent in some browsers, but it cannot
    /// remove Accept-Language or add a Sec- header (Fetch standard). Node.js sends those headers too, but is recognized by sending
    /// Sec-Fetch-Mode without Sec-Fetch-Site. PowerShell and many monitoring tools imitate a browser only by sending "Mozilla/" in
    /// User-Agent.
    /// </summary>
    private static bool IsBrowser(IHeaderDictionary headers)
    {
        if (headers.ContainsKey("Sec-Fetch-Site") || headers.ContainsKey("Origin"))
            return true;
        if (headers.ContainsKey("Accept-Language") && !headers.ContainsKey("Sec-Fetch-Mode"))
            return true;
        var agent = headers.UserAgent.ToString();
        return agent.StartsWith("Mozilla/", StringComparison.Ordinal)
            && !agent.Contains("PowerShell/", StringComparison.Ordinal) && !agent.Contains("(compatible;", StringComparison.Ordinal);
    }

    /// <summary>IP addresses are always allowed, because they cannot be the origin of an attacker's page.</summary>
    private async Task<bool> IsAllowedHostAsync(string host)
    {
        var name = host.TrimEnd('.');
        return name.Length == 0
            || IPAddress.TryParse(name.Trim('[', ']'), out _)
            || _names.Contains(name)
            || MatchesFullName(name, await _fullName.Value);
    }

    /// <summary>Matches the machine's fully qualified name, and the node's name in the machine's domain.</summary>
    private bool MatchesFullName(string name, string fullName)
    {
        var dot = fullName.IndexOf('.', StringComparison.Ordinal);
        return name.Equals(fullName, StringComparison.OrdinalIgnoreCase)
            || (dot > 0 && name.Equals(node + fullName[dot..], StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Resolves the name like hostname --fqdn. Returns empty on failure.</summary>
    private static async Task<string> ResolveFqdnAsync()
    {
        try
        {
            return (await Dns.GetHostEntryAsync(Environment.MachineName).WaitAsync(LookupTimeout)).HostName;
        }
        catch (Exception e) when (e is System.Net.Sockets.SocketException or TimeoutException or ArgumentException)
        {
            return "";
        }
    }
}
