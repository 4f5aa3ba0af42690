using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>
/// Reads <c>rules</c>, <c>response-rules</c> and <c>connection-rules</c>. Each is an action in HAProxy's syntax, optionally followed by
/// <c>if</c> or <c>unless</c> and a condition.
/// </summary>
internal static class RuleReader
{
    public static ImmutableArray<HttpRule> Read(Section section, string key, AclReader acls, RuleKind kind) =>
    [
        .. DownloadedConditions.MarkBlockLists(section.GetList(key).Select(acls.WithoutSkippedFiles)
            .Select(line => acls.Parse(line, _ => Parse(section, line, acls, kind))).OfType<HttpRule>()),
    ];

    /// <summary>Checks that a condition is available at a stage.</summary>
    /// <exception cref="FormatException">The condition is not available at this stage.</exception>
    public static void ValidateConditionScope(HttpCondition condition, RuleKind kind)
    {
        var call = condition is HttpCondition.Text { Subject: HttpSubject.Value } test
            ? test.Name
            : (condition as HttpCondition.Number)?.Value;
        if (call is not null)
        {
            ValidateScope(TextFormat.Parse($"%[{call}]"), kind);
            return;
        }

        var needsMessage = condition is HttpCondition.Text { Subject: not (HttpSubject.ServerName or HttpSubject.Alpn) }
            or HttpCondition.Tls or HttpCondition.HeaderCount or HttpCondition.Percent { Key: not ("" or "%[src]") }
            or HttpCondition.TrackedRate or HttpCondition.HeaderNumber;
        if (condition is HttpCondition.Status && kind != RuleKind.Response)
            throw new FormatException("status: available only in response-rules");
        if (condition is HttpCondition.Text { Subject: HttpSubject.ServerName } && kind != RuleKind.Connection)
            throw new FormatException("sni: available only in connection-rules of mode tcp; in rules, use host or ssl-fc-sni");
        if (condition is HttpCondition.Text { Subject: HttpSubject.Alpn } && kind != RuleKind.Connection)
            throw new FormatException("alpn: available only in connection-rules of mode tcp");
        if (condition is HttpCondition.FirstBytes && kind != RuleKind.Connection)
            throw new FormatException("ssl-hello and req-content: available only in connection-rules of mode tcp");
        if (condition is HttpCondition.Content && kind != RuleKind.Connection)
            throw new FormatException("req-http, payload and first.CONDITION: available only in connection-rules of mode tcp");
        if (needsMessage && kind is RuleKind.Connection or RuleKind.HttpConnection)
        {
            throw new FormatException(
                "this condition uses HTTP request data, but the checks for connection rules and limits come before the "
                + "first request is received. Connection rules in mode tcp can use first.CONDITION");
        }
    }

    /// <exception cref="FormatException">A value of the text does not exist at this stage.</exception>
    public static void ValidateScope(TextFormat text, RuleKind kind)
    {
        var places = (text.Scope, kind) switch
        {
            ( > ValueScope.Connection, RuleKind.Connection or RuleKind.HttpConnection) =>
                "for requests and responses in mode http, not for connections",
            (ValueScope.Response, not RuleKind.Response) => "in response-rules, because the server is selected after the rules",
            (ValueScope.Backend, RuleKind.Request) => "in a backend's rules and in response-rules; move the rule to the backend",
            _ => null,
        };
        if (places is not null)
            throw new FormatException($"{text.Values.First(value => value.Scope == text.Scope).Name}: available only {places}");
    }

    private static void ValidateAlways(ConfigScalar line, RuleKind kind)
    {
        if (kind != RuleKind.Response)
            throw new FormatException("always: available only in response-rules");
        if (line.Path.Split('.') is [_, "sites" or "site-defaults", ..])
            throw new FormatException("always: not available in a site; its headers { NAME = TEXT } apply to all responses");
    }

    private static HttpRule? Parse(Section section, ConfigScalar line, AclReader acls, RuleKind kind)
    {
        var words = RuleTokenizer.Scan(line.Text);
        var isAlways = words is [{ Value: "always" }, ..];
        if (isAlways)
        {
            ValidateAlways(line, kind);
            words = words[1..];
        }

        var at = RuleTokenizer.FindCondition(words);
        var action = new ActionSyntax([.. words[..at].Select(RuleTokenizer.TextOf)], kind, section.Reading, line.Path).Parse();
        if (isAlways && action.Has(ActionTraits.Responds))
            throw new FormatException("always: not available with return or deny; error-files replaces the node's own error pages");
        if (isAlways && action.Script is not null)
            throw new FormatException("always: not available with script; call ha.add_response_header in on_request");
        var rule = new HttpRule(null, action)
        {
            Description = RuleSecrets.Hide(line.Path, line.Text, onlyKnownSecrets: false),
            IsAlways = isAlways,
        };
        if (at == words.Length)
            return rule;
        if (acls.ParseCondition(line.Text[(words[at].Index + words[at].Length)..], line) is not { } when)
            return null;
        foreach (var leaf in when.Leaves)
            ValidateConditionScope(leaf, kind);
        return rule with { When = words[at].Value == "unless" ? new HttpCondition.Not(when) : when };
    }
}
