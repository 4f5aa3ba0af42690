using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Request headers that only the proxy may set.</summary>
/// <param name="exactOnly">Headers that a client may send, but not in another spelling, which rules and the proxy would overlook.</param>
internal sealed class ReservedHeaders(IEnumerable<string> names, IEnumerable<string>? exactOnly = null)
{
    public const string PrefixHeader = "X-Forwarded-Prefix";

    /// <summary>
    /// The headers from which servers learn the client's address, scheme, host or port. gunicorn and Rack also read the last three.
    /// X-Forwarded-Proto is missing because it has its own setting, and <see cref="PrefixHeader"/> because a trusted proxy may send it.
    /// </summary>
    private static readonly string[] ClientHeaders =
    [
        "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Port", "X-Real-IP", "Forwarded",
        "X-Forwarded-Protocol", "X-Forwarded-Scheme", "X-Forwarded-Ssl",
    ];

    /// <summary>
    /// The names of CGI variables, which gunicorn and others accept as headers, and Proxy, which CGI turns into HTTP_PROXY. Most of them
    /// are ordinary headers if they have a hyphen.
    /// </summary>
    public static readonly ReservedHeaders CgiVariables = new(
        ["Script-Name", "Script-Filename", "Path-Info", "Path-Translated", "Proxy"],
        [
            "Auth-Type", "Content-Length", "Content-Type", "Document-Root", "Document-Uri", "Gateway-Interface", "Query-String", "Raw-Uri",
            "Redirect-Status", "Remote-Addr", "Remote-Host", "Remote-Ident", "Remote-Port", "Remote-User", "Request-Method",
            "Request-Scheme", "Request-Uri", "Server-Addr", "Server-Name", "Server-Port", "Server-Protocol", "Server-Software",
        ]);

    private readonly string[] _names = [.. names];
    private readonly string[] _exactOnly = [.. exactOnly ?? []];

    /// <summary>Headers that rules replace. Servers do not get their spellings with underscores, but rules can still read those.</summary>
    private string[] Replaced { get; init; } = [];

    /// <summary>Returns the headers of a frontend or backend. Null if there are none, so that requests can skip the check.</summary>
    public static ReservedHeaders? CreateIfAny(HttpRuleSettings settings, IEnumerable<string> more)
    {
        List<string> names = [.. settings.Rules.SelectMany(rule => rule.IdentityHeaders()), .. more];
        List<string> exactOnly = settings.ForwardedFor ? ["X-Forwarded-For", "X-Forwarded-Proto"] : [];
        var replaced = settings.ListReplacedHeaders().ToArray();
        if (settings is HttpPoolSettings { Route: { } route })
        {
            names.AddRange(route.IdentityHeaders);
            names.AddRange(route.Target == RouteTarget.Servers ? ClientHeaders : []);
            exactOnly.AddRange(route.Target == RouteTarget.Servers ? [PrefixHeader] : []);
            exactOnly.AddRange(route.RequestHeaders.Select(header => header.Name));
            exactOnly.AddRange(replaced);
            replaced = [];
        }

        return names.Count + exactOnly.Count + replaced.Length == 0 ? null : new ReservedHeaders(names, exactOnly) { Replaced = replaced };
    }

    /// <summary>Removes the headers from a request. No rule sees them afterwards, even one that reads the request as received.</summary>
    public void RemoveFrom(MessageHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            var name = bytes.Slice(field.Start, field.NameLength);
            if (Contains(name))
                (field.NameLength, field.Dropped, field.Removed) = (0, true, true);
            else if (Replaced.Length > 0 && name.ContainsAny((byte)'_', (byte)'.') && IsOtherSpelling(name, Replaced))
                field.Dropped = true;
        }
    }

    public bool Contains(ReadOnlySpan<byte> name)
    {
        foreach (var reserved in _names)
        {
            if (IsSameName(name, reserved))
                return true;
        }

        return IsOtherSpelling(name, _exactOnly);
    }

    /// <summary>True if a server may take two names for the same header.</summary>
    public static bool IsSameName(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (one.Length != other.Length)
            return false;
        for (var i = 0; i < one.Length; i++)
        {
            if (NormalizeCharacter(one[i]) != NormalizeCharacter(other[i]))
                return false;
        }

        return true;
    }

    private static bool IsOtherSpelling(ReadOnlySpan<byte> name, string[] headers)
    {
        foreach (var exact in headers)
        {
            if (IsSameName(name, exact) && !Ascii.EqualsIgnoreCase(name, exact))
                return true;
        }

        return false;
    }

    private static bool IsSameName(ReadOnlySpan<byte> one, string other)
    {
        if (one.Length != other.Length)
            return false;
        for (var i = 0; i < one.Length; i++)
        {
            if (NormalizeCharacter(one[i]) != NormalizeCharacter((byte)other[i]))
                return false;
        }

        return true;
    }

    // CGI, PHP and WSGI turn Remote-User, Remote_User and sometimes Remote.User into the same variable.
    private static int NormalizeCharacter(byte character) => char.IsAsciiLetterOrDigit((char)character) ? character | 0x20 : '-';
}
