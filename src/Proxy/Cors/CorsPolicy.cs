using System.Buffers;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Cors;

/// <summary>Writes the headers of the Fetch standard's CORS protocol for one site or path. Allocates nothing after its creation.</summary>
internal sealed class CorsPolicy(CorsSettings settings)
{
    // RFC 1035 section 2.3.4.
    private const int MaxLabelsLength = 253;

    private static readonly SearchValues<byte> LabelCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-_."u8);

    private readonly bool _isPublic = settings.Origins is [CorsSettings.Any];

    // An origin without a wildcard has one part.
    private readonly byte[][][] _origins = [.. settings.Origins.Select(each => each.Split('*').Select(Encoding.ASCII.GetBytes).ToArray())];

    private readonly byte[] _credentials = Line("Allow-Credentials", settings.AllowsCredentials ? ["true"] : []);
    private readonly byte[] _exposed = Line("Expose-Headers", settings.ExposedHeaders);
    private readonly byte[] _maxAge = Line("Max-Age", [$"{(long)settings.MaxAge.TotalSeconds}"]);

    // Null to repeat what the browser requests. It takes * literally with credentials, and never applies it to Authorization.
    private readonly byte[]? _methods = settings.Methods is [CorsSettings.Any] ? null : Line("Allow-Methods", settings.Methods);

    private readonly byte[]? _headers =
        settings.AllowedHeaders is [CorsSettings.Any] ? null : Line("Allow-Headers", settings.AllowedHeaders);

    /// <summary>Returns null for settings that turn CORS off.</summary>
    public static CorsPolicy? CreateIfAny(CorsSettings? settings) => settings is { Origins: [_, ..] } ? new(settings) : null;

    public static bool IsPreflight(RequestHead head, ReadOnlySpan<byte> bytes) => head.Method == RequestMethod.Options
        && head.TryGetValue(bytes, "origin"u8, out _) && head.TryGetValue(bytes, "access-control-request-method"u8, out _);

    /// <summary>Removes a server's own permission, which would widen the policy, or make the browser reject two values.</summary>
    public static void DropServerHeaders(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, "access-control-allow-origin"u8)
                || MessageHead.IsNamed(bytes, field, "access-control-allow-credentials"u8))
            {
                field.Dropped = field.Removed = true;
            }
        }
    }

    /// <param name="origin">Empty if the request has none.</param>
    public bool Allows(ReadOnlySpan<byte> origin)
    {
        if (_isPublic)
            return true;
        foreach (var parts in _origins)
        {
            if (parts is [var start, var end] ? IsSubdomain(origin, start, end) : origin.SequenceEqual(parts[0]))
                return true;
        }

        return false;
    }

    /// <summary>Writes the header lines for the response to any request but a preflight.</summary>
    public void WriteHeaders(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> origin)
    {
        // Also without an origin, because a cache would otherwise give that response to a script.
        if (!_isPublic)
            writer.Add("Vary: Origin\r\n"u8);
        if (!Allows(origin))
            return;
        WriteOrigin(ref writer, origin);
        writer.Add(_exposed);
    }

    /// <summary>Writes the response to a preflight from an allowed origin. The browser compares the lists with its request.</summary>
    public void WritePreflight(
        scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> origin, RequestHead head, scoped ReadOnlySpan<byte> bytes)
    {
        writer.Add("HTTP/1.1 204 No Content\r\nVary: Origin, Access-Control-Request-Method, Access-Control-Request-Headers\r\n"u8);
        WriteOrigin(ref writer, origin);
        if (_methods is not null)
            writer.Add(_methods);
        else if (head.TryGetValue(bytes, "access-control-request-method"u8, out var method))
            WriteLine(ref writer, "Access-Control-Allow-Methods: "u8, method);
        if (_headers is not null)
            writer.Add(_headers);
        else if (head.TryGetValue(bytes, "access-control-request-headers"u8, out var names))
            WriteLine(ref writer, "Access-Control-Allow-Headers: "u8, names);
        writer.Add(_maxAge);
        writer.Add("\r\n"u8);
    }

    private static bool IsSubdomain(ReadOnlySpan<byte> origin, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        origin.Length - start.Length - end.Length is > 0 and <= MaxLabelsLength
        && origin.StartsWith(start) && origin.EndsWith(end) && !origin[start.Length..^end.Length].ContainsAnyExcept(LabelCharacters);

    private static byte[] Line(string name, IReadOnlyList<string> values) =>
        values.Count == 0 ? [] : Encoding.ASCII.GetBytes($"Access-Control-{name}: {string.Join(", ", values)}\r\n");

    private static void WriteLine(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> start, scoped ReadOnlySpan<byte> value)
    {
        writer.Add(start);
        writer.Add(value);
        writer.Add("\r\n"u8);
    }

    private void WriteOrigin(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> origin)
    {
        WriteLine(ref writer, "Access-Control-Allow-Origin: "u8, _isPublic ? "*"u8 : origin);
        writer.Add(_credentials);
    }
}
