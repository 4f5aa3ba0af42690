using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>The <c>headers</c> of a site or path. Those that give a response a cache lifetime are left off errors.</summary>
internal sealed partial class SiteHeaders(IReadOnlyList<RouteHeader> headers)
{
    private readonly Header[] _headers = [.. headers.Select(header => new Header(header))];

    /// <summary>The value of Cache-Control; empty if that header is removed, and null if it is not named.</summary>
    public byte[]? CacheControl { get; } = headers.Where(header => header.Name.Equals("Cache-Control", StringComparison.OrdinalIgnoreCase))
        .Select(header => Encoding.Latin1.GetBytes(header.Value)).LastOrDefault();

    public static SiteHeaders? CreateIfAny(IReadOnlyList<RouteHeader>? headers) =>
        headers is [_, ..] ? new SiteHeaders(headers) : null;

    /// <summary>Sets the headers on the response of a server or folder.</summary>
    public void Set(MessageChanges changes, scoped in MessageView response, bool isError)
    {
        foreach (var header in _headers)
        {
            if (header.Line is null)
                changes.Delete(header.Field, response);
            else if (!(isError && header.GrantsLifetime))
                changes.Set(header.Field, response);
        }
    }

    /// <summary>Adds the headers that a redirect, an error page or a login page does not have.</summary>
    /// <param name="response">Starts with a complete head.</param>
    public void AppendMissing(ReadOnlySpan<byte> response, FieldLines added, bool isError)
    {
        foreach (var header in _headers)
        {
            if (header.Line is not { } line || (isError && header.GrantsLifetime))
                continue;
            var name = line.AsSpan(0, header.Field.Name.Length + 1);
            if (!HasField(response, name) && !HasField(added.All, name))
                added.TryAppend(line);
        }
    }

    public static bool HasField(ReadOnlySpan<byte> rest, ReadOnlySpan<byte> nameAndColon)
    {
        while (rest.IndexOf((byte)'\n') is > 1 and var end)
        {
            if (end > nameAndColon.Length && Ascii.EqualsIgnoreCase(rest[..nameAndColon.Length], nameAndColon))
                return true;
            rest = rest[(end + 1)..];
        }

        return false;
    }

    [GeneratedRegex(@"^Expires: *[a-z]|^[^:]*(Cache|Surrogate)-Control:.*(max-?age=""?0*[1-9]|immutable|public)", RegexOptions.IgnoreCase)]
    private static partial Regex Lifetime();

    private sealed class Header(RouteHeader settings)
    {
        public FieldTemplate Field { get; } = new(settings.Name, TextFormat.Parse(settings.Value.Replace("%", "%%")));

        /// <summary>Null if the header is removed.</summary>
        public byte[]? Line { get; } = settings.Value is "" ? null : Encoding.Latin1.GetBytes($"{settings.Name}: {settings.Value}\r\n");

        public bool GrantsLifetime { get; } = Lifetime().IsMatch($"{settings.Name}: {settings.Value}");
    }
}
