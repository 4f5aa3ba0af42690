using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>
/// The exchange with the service of a forward-auth rule. The service receives the client's headers without a body, and X-Forwarded headers
/// that describe the request, as Authelia, Authentik and oauth2-proxy expect.
/// </summary>
internal static class ForwardAuth
{
    // Client headers that are not sent to the service: those that announce a body, and those from which it would learn the URL or the
    // client's address.
    private static readonly ReservedHeaders Withheld = new(
    [
        "Content-Length", "Transfer-Encoding", "Trailer", "Expect", "Upgrade", "Host", "Forwarded", "X-Real-IP", "X-Forwarded-For",
        "X-Forwarded-Host", "X-Forwarded-Method", "X-Forwarded-Port", "X-Forwarded-Prefix", "X-Forwarded-Proto", "X-Forwarded-Uri",
        "X-Original-Method", "X-Original-Uri", "X-Original-Url",
    ]);

    public static bool HasPassed(RequestContext request, HttpAction.ForwardAuth login) =>
        request.PassedLogin is { } passed && IsSame(passed, login);

    public static bool IsSame(HttpAction.ForwardAuth one, HttpAction.ForwardAuth other) =>
        (one.Backend, one.Target, one.Host) == (other.Backend, other.Target, other.Host)
        && one.Headers.AsSpan().SequenceEqual(other.Headers.AsSpan());

    /// <summary>Suspends the request and queries the service.</summary>
    /// <param name="input">Supplies the headers: the request itself, or a replay of it.</param>
    public static StageResult Send(RequestContext request, CompiledRule rule, RequestContext input)
    {
        var login = (HttpAction.ForwardAuth)rule.Action;
        if (IsRequestFor(login, request))
            return request.Fail(500, "forward-auth loops: the request to the login service needs that same login");
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        // Use HEAD if the client did. A rejection by the service is forwarded to the client, and a response to HEAD must have no body.
        writer.Add(request.Head.Method == RequestMethod.Head ? "HEAD "u8 : "GET "u8);
        writer.AddLatin1(login.Target.Text);
        writer.Add(" HTTP/1.1\r\nX-Login-Service: "u8);
        writer.AddLatin1(login.Backend);
        writer.Add("\r\n"u8);
        Describe(ref writer, request.View(), input.Changes.Headers, login.Host);
        foreach (ref readonly var field in input.Head.Fields)
        {
            var line = input.Bytes[field.Start..field.End];
            if (!field.Dropped && !Withheld.Contains(line[..field.NameLength]))
                writer.Add(line);
        }

        AddChanges(ref writer, input.Changes.Headers.All, keepsHost: login.Host is null);
        writer.Add("\r\n"u8);
        var service = (LoopBackend)rule.LoginBackend!;
        service.Cookie?.RemovePrefixes(ref writer, service);
        return writer.Overflowed
            ? request.Fail(431, "the head for the login service is too large")
            : request.SendSubrequest(service, writer.Written);
    }

    /// <summary>Copies the user's identity from the service's 2xx response to the request, and its cookies to the final response.</summary>
    /// <returns>False if they do not fit.</returns>
    public static bool TryCopyHeaders(RequestContext request, HttpAction.ForwardAuth settings, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        foreach (var name in settings.Headers)
            CopyFields(ref writer, head, bytes, name);
        var identityLength = writer.Length;
        CopyFields(ref writer, head, bytes, "Set-Cookie");
        if (writer.Overflowed)
            return false;
        request.Changes.SetAuthHeaders(writer.Written[..identityLength], request.View());
        return !request.Changes.Failed && request.ResponseHeaders.TryAppend(writer.Written[identityLength..]);
    }

    /// <summary>Each request to a service names it in a header. A client that sends this header only fails its own request.</summary>
    private static bool IsRequestFor(HttpAction.ForwardAuth login, RequestContext request)
    {
        var view = request.View();
        for (var at = 0; view.TryGetNextHeader("x-login-service"u8, ref at, out var list);)
        {
            foreach (var item in list.Split((byte)','))
            {
                if (Ascii.Equals(HeadSyntax.Trim(list[item]), login.Backend))
                    return true;
            }
        }

        return false;
    }

    private static void AddChanges(scoped ref HeadWriter writer, ReadOnlySpan<byte> lines, bool keepsHost)
    {
        for (; lines.IndexOf((byte)'\n') + 1 is > 0 and var length; lines = lines[length..])
        {
            if (keepsHost || !SiteHeaders.HasField(lines[..length], "host:"u8))
                writer.Add(lines[..length]);
        }
    }

    /// <param name="added">The headers that earlier rules have set. They replace generated headers of the same name.</param>
    private static void Describe(scoped ref HeadWriter writer, scoped in MessageView request, FieldLines added, string? serviceHost)
    {
        var head = request.Request!;
        head.TryGetValue(request.Bytes, "host"u8, out var host);
        var source = request.Source;
        Span<byte> address = stackalloc byte[AddressText.MaxLength];
        address = address[..AddressText.Write(source.AddressBytes, address)];
        if (serviceHost is null)
        {
            AddIfMissing(ref writer, added, "Host"u8, host);
        }
        else
        {
            writer.Add("Host: "u8);
            writer.AddLatin1(serviceHost);
            writer.Add("\r\n"u8);
        }

        AddIfMissing(ref writer, added, "X-Forwarded-Host"u8, host);
        AddIfMissing(ref writer, added, "X-Forwarded-Method"u8, head.MethodText(request.Bytes));
        AddIfMissing(ref writer, added, "X-Forwarded-Proto"u8, request.IsTls ? "https"u8 : "http"u8);
        AddIfMissing(ref writer, added, "X-Forwarded-For"u8, address);
        AddIfMissing(ref writer, added, "X-Real-IP"u8, address);
        if (added.Contains("X-Forwarded-Uri"u8))
            return;
        // The client returns to this URL after its login, so escapes stay as they are. Only a path with dot segments is normalized, as it
        // is for the server, so that /public/../admin does not match the service's own rule for /public.
        writer.Add("X-Forwarded-Uri: "u8);
        writer.Add(request.Path);
        writer.Add(request.Query);
        writer.Add("\r\n"u8);
    }

    private static void AddIfMissing(
        scoped ref HeadWriter writer, FieldLines added, ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value)
    {
        if (!added.Contains(name))
            writer.AddField(name, value);
    }

    private static void CopyFields(scoped ref HeadWriter writer, ResponseHead head, ReadOnlySpan<byte> bytes, string name)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (!Ascii.EqualsIgnoreCase(bytes.Slice(field.Start, field.NameLength), name))
                continue;
            writer.AddLatin1(name);
            writer.Add(": "u8);
            writer.Add(head.GetValue(bytes, field));
            writer.Add("\r\n"u8);
        }
    }
}
