using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Rules.Auth;

/// <summary>
/// The service of a forward-auth rule, on one loop. It receives the client's headers without a body, and X-Forwarded headers that describe
/// the request, as Authelia, Authentik and oauth2-proxy expect.
/// </summary>
internal sealed class ForwardAuthService(HttpAction.ForwardAuth settings, LoopBackend backend)
{
    // Client headers that are not sent to the forward-auth service: those that announce a body, and those from which it would learn the URL
    // or the client's address.
    private static readonly ReservedHeaders Withheld = new(
    [
        "Content-Length", "Transfer-Encoding", "Trailer", "Expect", "Upgrade", "Host", "Forwarded", "X-Real-IP", "X-Forwarded-For",
        "X-Forwarded-Host", "X-Forwarded-Method", "X-Forwarded-Port", "X-Forwarded-Prefix", "X-Forwarded-Proto", "X-Forwarded-Uri",
        "X-Original-Method", "X-Original-Uri", "X-Original-Url",
    ]);

    private readonly byte[] _target = Encoding.ASCII.GetBytes(settings.Target);

    public LoopBackend Backend => backend;

    public byte[][] CopiedHeaders { get; } = [.. settings.Headers.Select(Encoding.ASCII.GetBytes)];

    /// <summary>Writes the request to the service. This alters the parsed head, which must be parsed again before it is used.</summary>
    /// <param name="added">The headers that earlier rules have set. They replace generated headers of the same name.</param>
    public void WriteRequest(scoped ref HeadWriter writer, scoped in MessageView request, FieldLines added)
    {
        var head = request.Request!;
        // Use HEAD if the client did. A rejection by the service is forwarded to the client, and a response to HEAD must have no body.
        writer.Add(head.Method == RequestMethod.Head ? "HEAD "u8 : "GET "u8);
        writer.Add(_target);
        writer.Add(" HTTP/1.1\r\n"u8);
        head.TryGetValue(request.Bytes, "host"u8, out var host);
        AddHeaderIfMissing(ref writer, added, "Host"u8, host);
        AddHeaderIfMissing(ref writer, added, "X-Forwarded-Host"u8, host);
        AddHeaderIfMissing(ref writer, added, "X-Forwarded-Method"u8, head.MethodText(request.Bytes));
        AddHeaderIfMissing(ref writer, added, "X-Forwarded-Proto"u8, request.IsTls ? "https"u8 : "http"u8);
        var source = request.Source;
        Span<byte> address = stackalloc byte[AddressText.MaxLength];
        AddHeaderIfMissing(ref writer, added, "X-Forwarded-For"u8, address[..AddressText.Write(source.AddressBytes, address)]);
        if (!added.Contains("X-Forwarded-Uri"u8))
        {
            // Send the normalized path, so that /public/../admin does not match the forward-auth service's own rule for /public.
            writer.Add("X-Forwarded-Uri: "u8);
            writer.Add(request.NormalizedPath);
            writer.Add(request.Query);
            writer.Add("\r\n"u8);
        }

        Withheld.RemoveFrom(head, request.Bytes);
        writer.AddFields(request.Bytes, head);
        writer.Add(added.All);
        writer.Add("\r\n"u8);
    }

    private static void AddHeaderIfMissing(
        scoped ref HeadWriter writer, FieldLines added, ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value)
    {
        if (!added.Contains(name))
            writer.AddField(name, value);
    }
}
