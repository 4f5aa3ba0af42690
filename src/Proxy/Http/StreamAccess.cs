using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>
/// Decides whether a reload has revoked the access of a WebSocket or an event stream. It judges the client's address and password. Other
/// rules would need the whole request, and a login service a new one. Used only on the loop's thread.
/// </summary>
internal sealed class StreamAccess
{
    private readonly RequestHead _head = new();
    private readonly PathMatches _matches = new();

    public bool IsRevoked(StreamGrant grant, IRuleClient client)
    {
        if (grant.Frontend.Runtime.Latest is not { Http: { } http } latest || latest == grant.Frontend)
            return false;
        grant.Frontend = latest;
        var backend = Array.Find(latest.Backends, each => each.Name == grant.Backend);
        return latest.Limits.Guard.IsBanned(client.Source.AddressBytes)
            || HasLostLogin(grant, http.Rules) || HasLostLogin(grant, backend?.Http?.Rules)
            || (grant.Site is { } name && http.Sites?.FindByName(name) is { } site && IsRefusedBy(site, http, grant, client));
    }

    private static bool HasLostLogin(StreamGrant grant, RuleSet? rules) =>
        rules?.Any(rule => rule is { Source.IsMandatory: false, Compiled.Users: { } users }
            && grant.HasPassed(rule) && !grant.IsUserOf(users)) == true;

    /// <summary>Judges the rules that stand for <c>deny</c>, <c>allow</c> and <c>password-file</c>.</summary>
    private static bool Refuses(RuleSet? rules, StreamGrant grant, IRuleClient client) => rules?.Any(rule => rule switch
    {
        { Source.IsMandatory: false } => false,
        { Compiled.Users: { } users } => !grant.IsUserOf(users),
        { Action.Refuses: true, When: { } isRefused } => isRefused.Evaluate(new MessageView(default, null!, null, 0, client, null)),
        _ => false,
    }) == true;

    private bool IsRefusedBy(LoopSite site, HttpFrontend http, StreamGrant grant, IRuleClient client)
    {
        byte[] request = [.. "GET "u8, .. grant.Path, .. " HTTP/1.0\r\n\r\n"u8];
        _head.AcceptsNonAscii = true;
        _head.NormalizesPath = http.Settings.NormalizesPath;
        if (_head.Parse(request) != HeadError.None)
            return true;
        var selected = site.Select(_head, request, _matches);
        // A site without paths has its guards among its rules.
        var isRefused = _matches.Selected is null && Refuses(selected.Backend.Http?.Rules, grant, client);
        for (; !isRefused && _matches.NextGuard is var (path, kind); _matches.PassGuard())
            isRefused = kind <= GuardKinds.Password && Refuses(path.Rules?.GetGuard(kind), grant, client);
        _matches.Clear();
        return isRefused;
    }
}
