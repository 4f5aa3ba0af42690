using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Syntax;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>The actions of rules. An underscore may replace any hyphen in a keyword.</summary>
internal static class ActionTable
{
    private static readonly RuleKind[] Requests = [RuleKind.Request, RuleKind.BackendRequest];
    private static readonly RuleKind[] Messages = [.. Requests, RuleKind.Response];
    private static readonly RuleKind[] Connections = [RuleKind.Connection, RuleKind.HttpConnection];

    public static ImmutableArray<Entry> Entries { get; } =
    [
        new(
            "use-backend BACKEND",
            "Selects the backend; the first matching rule wins, and later rules still run.",
            "use-backend app if { host app.example.com }",
            [RuleKind.Request, RuleKind.Connection],
            call => call.Arguments is [var backend] ? new HttpAction.UseBackend(backend) : null),
        new(
            "basic-auth FILE|USERLIST [realm TEXT]",
            "Requires the password of a user in an htpasswd file or in ha.userlists.",
            "basic-auth /etc/haactors/users if { path-beg /admin }",
            Requests,
            AuthActions.ParseBasicAuth),
        new(
            "forward-auth BACKEND PATH [copy HEADER...]",
            "Asks a login service, and sends the service's response to the client unless it is 2xx.",
            "forward-auth login /api/authz/forward-auth copy Remote-User Remote-Groups",
            Requests,
            AuthActions.ParseForwardAuth),
        new(
            "allow",
            "Skips the later rules of this list, including authentication, except use-backend.",
            "allow if { src 10.0.0.0/8 }",
            Requests,
            call => call.Arguments is [] ? new HttpAction.Allow() : null),
        new(
            "deny [STATUS] [as-error]",
            "Responds with an error page, 403 by default; a 429 by tracked-rate counts for http-err-rate only with as-error.",
            "deny 405 unless { method GET HEAD }",
            Messages,
            ResponseActions.ParseDeny),
        new(
            "return STATUS [TYPE TEXT|TYPE lf-string TEXT|TYPE file FILE] [hdr|lf-hdr NAME TEXT]...",
            "Responds with a text, or with a file of up to 1 MB that each reload reads again.",
            "return 200 text/plain file /etc/haactors/robots.txt if { path /robots.txt }",
            Messages,
            ResponseActions.ParseReturn),
        new(
            "redirect location|prefix|scheme TEXT [code STATUS]",
            "Redirects to TEXT, to TEXT followed by the path and query, or to the same URL with another scheme.",
            "redirect scheme https code 301 unless { ssl-fc }",
            Requests,
            ResponseActions.ParseRedirect),
        new(
            "set-header NAME TEXT",
            "Replaces all headers of this name with one.",
            "set-header X-Real-IP %[src]",
            Messages,
            call => call.Arguments is [var name, var text]
                ? new HttpAction.SetHeader(ActionSyntax.ValidateHeader(name), call.ValidateTemplate(text))
                : null),
        new(
            "add-header NAME TEXT",
            "Adds a header after any others of this name.",
            "add-header Via '1.1 haactors'",
            Messages,
            call => call.Arguments is [var name, var text]
                ? new HttpAction.AddHeader(ActionSyntax.ValidateHeader(name, allowsHost: false), call.ValidateTemplate(text))
                : null),
        new(
            "replace-header NAME REGEX TEXT",
            "Replaces the whole value of each matching header; \\1 to \\9 are the groups.",
            "replace-header Location ^http:(.*) https:\\1",
            Messages,
            call => call.Arguments is [var name, var regex, var text]
                ? new HttpAction.ReplaceHeader(
                    ActionSyntax.ValidateHeader(name), ValidateRegex(regex), call.ValidateTemplate(text, hasGroups: true))
                : null),
        new(
            "del-header NAME",
            "Removes all headers of this name.",
            "del-header Server",
            Messages,
            call => call.Arguments is [var name]
                ? new HttpAction.DeleteHeader(ActionSyntax.ValidateHeader(name, allowsHost: false))
                : null),
        new(
            "set-path TEXT",
            "Replaces the path and keeps the query; TEXT may end with ?PARAMETERS to add.",
            "set-path /v2%[path]",
            Requests,
            ParseSetPath),
        new(
            "replace-path REGEX TEXT",
            "Like set-path, if the expression matches in the path; \\1 to \\9 are the groups.",
            "replace-path ^/api/(.*) /\\1",
            Requests,
            ParseReplacePath),
        new(
            "set-query TEXT",
            "Replaces the query and keeps the path.",
            "set-query lang=en&%[query]",
            Requests,
            call => call.Arguments is [var text] ? new HttpAction.SetQuery(call.ValidateQuery(text)) : null),
        new(
            "set-var NAME TEXT",
            "Stores a text for later rules and response-rules; a frontend needs rules-see-changes.",
            "set-var txn.site %[host]",
            Messages,
            ParseSetVariable),
        new(
            "track-src TABLE PERIOD [size KEYS] [active]",
            "Counts the request or connection on this node, for src-rate and src-conns; with active, src-conns counts running requests.",
            "track-src all 10s",
            [.. Requests, .. Connections],
            call => call.Arguments is [var table, var period, .. var words]
                && CounterTables.SplitSize(words) is (var size, ([] or ["active"]) and var flags)
                ? CounterTables.WithStickTable(
                    new HttpAction.Track(table, RuleTokenizer.ParsePeriod(period), CountsAsConnection: flags is [_]) { Size = size })
                : null),
        new(
            "track TABLE PERIOD [size KEYS] [raw] KEY",
            "Counts the request on this node under a text with variables, for tracked-rate.",
            "track keys 1m %[url_param(key)]",
            Requests,
            call => call.Arguments is [var table, var period, .. var words] && CounterTables.SplitSize(words) is var (size, rest)
                && KeySyntax.Parse(rest, call.Kind) is { } key
                ? CounterTables.WithStickTable(new HttpAction.TrackKey(table, RuleTokenizer.ParsePeriod(period), key) { Size = size })
                : null),
        new(
            "accept",
            "Skips the later connection rules, except use-backend.",
            "accept if { src 10.0.0.0/8 }",
            Connections,
            call => call.Arguments is [] ? new HttpAction.Allow() : null),
        new(
            "reject",
            "Resets the connection.",
            "reject unless { src 10.0.0.0/8 }",
            Connections,
            call => call.Arguments is [] ? new HttpAction.Reject() : null),
    ];

    /// <exception cref="FormatException">The action is invalid.</exception>
    public static HttpAction Parse(ActionSyntax call)
    {
        if (call.Words is not [var word, ..])
            throw new FormatException("the rule has no action");
        if (word is "http-request" or "http-response" or "tcp-request")
            throw new FormatException($"{word}: omit this word; a rule starts with its action");
        var entry = Entries.FirstOrDefault(each => each.Name == word.Replace('_', '-'))
            ?? throw new KeywordException(word, "action", Entries.Where(each => each.Stages.Contains(call.Kind)));
        if (!entry.Stages.Contains(call.Kind))
            throw new FormatException($"{word}: available only in {string.Join(" and ", entry.Stages.Select(NameOf))}");
        // Catch a misspelled "if" or "unless". Otherwise the condition after it could be accepted as more arguments of the action.
        if (Array.IndexOf(call.Words, "{") is > 0 and var brace && call.Words[^1] == "}")
            throw new FormatException($"{call.Words[brace - 1]} {{: expected if or unless before the condition");
        return entry.Parse(call) ?? throw new FormatException(RuleErrors.FormatUsage(word, entry));
    }

    private static string NameOf(RuleKind stage) => stage switch
    {
        RuleKind.Request => "a frontend's rules",
        RuleKind.BackendRequest => "a backend's rules",
        RuleKind.Response => "response-rules",
        RuleKind.Connection => "connection-rules of mode tcp",
        _ => "connection-rules of mode http",
    };

    private static HttpAction.SetVariable? ParseSetVariable(ActionSyntax call)
    {
        if (call.Arguments is not [var name, var text] || !HttpNames.IsToken(name))
            return null;
        // Reject rules that store the authenticated user name in a variable. To prevent spoofing, any header that a rule sets to the user
        // name is removed from client requests, and a header that is set indirectly through a variable would escape that protection.
        return HttpRule.ContainsUser(text)
            ? throw new FormatException("auth_user: cannot be stored in a variable; use %[auth_user] or the condition auth-user directly")
            : new HttpAction.SetVariable(name, call.ValidateTemplate(text));
    }

    private static HttpAction.SetPath? ParseSetPath(ActionSyntax call)
    {
        if (call.Arguments is not [var text])
            return null;
        return call.ValidateTemplate(text) is ['/' or '%', ..] && ActionSyntax.IsUrlText(TextFormat.Parse(text).Literal)
            ? new HttpAction.SetPath(text)
            : throw new FormatException($"{text}: a path must start with a slash and be ASCII without spaces or #");
    }

    private static HttpAction.ReplacePath? ParseReplacePath(ActionSyntax call)
    {
        if (call.Arguments is not [var regex, var text])
            return null;
        if (text.StartsWith('?'))
            throw new FormatException($"{text}: needs a path before the query; write %[path]{text} to keep the path");
        return ActionSyntax.IsUrlText(text)
            ? new HttpAction.ReplacePath(ValidateRegex(regex), call.ValidateTemplate(text, hasGroups: true))
            : throw new FormatException($"{text}: a path must be ASCII without spaces or #");
    }

    private static string ValidateRegex(string regex)
    {
        _ = new CapturePattern(regex);
        return regex;
    }

    /// <param name="Parse">Returns null if the arguments do not match the action's syntax.</param>
    internal sealed record Entry(
        string Syntax, string Description, string Example, RuleKind[] Stages, Func<ActionSyntax, HttpAction?> Parse)
        : SyntaxEntry(Syntax, Description, Example);
}
