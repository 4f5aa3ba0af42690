using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.FastCgi;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>Converts the head of a request to the variables of a script (RFC 3875 section 4.1). Used only on the loop's thread.</summary>
internal sealed class PhpRequestWriter(EventLoop loop)
{
    // Room for the names of the variables, and for their short values.
    private const int FixedSize = 2048;

    private static readonly SearchValues<byte> Unambiguous =
        SearchValues.Create("-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    private readonly List<Line> _lines = [];
    private readonly byte[] _text = new byte[2 * loop.Memory.HeadBuffer.Length];
    private CompiledPhp? _php;      // during Write

    /// <summary>Drops the client's headers that would pose as another one, or as the HTTP_PROXY setting (CVE-2016-5385).</summary>
    public static void DropUnsafeHeaders(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            var name = bytes.Slice(field.Start, field.NameLength);
            field.Dropped |= name.ContainsAnyExcept(Unambiguous) || Ascii.EqualsIgnoreCase(name, "proxy"u8);
        }
    }

    /// <summary>Returns the records in the loop's <see cref="EncodingBuffer"/>; empty if a variable is too long for FastCGI.</summary>
    /// <param name="forwarded">The result of <see cref="ForwardedRequest.Write"/>.</param>
    public ReadOnlySpan<byte> Write(RequestContext request, PhpScript script, scoped ReadOnlySpan<byte> forwarded)
    {
        var php = _php = request.BackendRules!.Php!;
        var root = php.MapRoot(script.Root);
        var size = FixedSize + php.Size + request.Head.Length + (3 * (forwarded.Length + root.Length + script.Name.Length));
        var writer = new RecordWriter(loop.Layers.Get<EncodingBuffer>().GetSpan(size));
        writer.BeginRequest();
        Add(ref writer, "GATEWAY_INTERFACE"u8, "CGI/1.1"u8);
        // Applications choose features such as X-Accel-Redirect by this name, so it must not contain that of another server.
        Add(ref writer, "SERVER_SOFTWARE"u8, "haactors"u8);
        Add(ref writer, "REDIRECT_STATUS"u8, "200"u8);
        Add(ref writer, "SCRIPT_NAME"u8, php.Prefix, script.Name);
        if (!php.RunsOneProgram)
        {
            Add(ref writer, "DOCUMENT_ROOT"u8, root);
            Add(ref writer, "SCRIPT_FILENAME"u8, root, script.Name);
            Add(ref writer, "DOCUMENT_URI"u8, php.Prefix, script.Name);
        }

        AddTarget(ref writer, request, script);
        SplitLines(forwarded);
        AddEndpoints(ref writer, request, Find(forwarded, "host"u8));
        Add(ref writer, "CONTENT_TYPE"u8, Find(forwarded, "content-type"u8));
        Add(ref writer, "CONTENT_LENGTH"u8, Find(forwarded, "content-length"u8));
        AddHeaders(ref writer, forwarded);
        _php = null;
        foreach (var (name, value) in php.Variables)
            writer.AddParam(name, value);
        writer.EndParams();
        return writer.Overflowed ? default : writer.Written;
    }

    private void Add(
        ref RecordWriter writer, scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value, scoped ReadOnlySpan<byte> rest = default)
    {
        if (!_php!.Replaces(name))
            writer.AddParam(name, value, rest);
    }

    private void AddTarget(ref RecordWriter writer, RequestContext request, PhpScript script)
    {
        var head = request.Head;
        var received = request.View();
        var rewritten = request.View(request.ChangesIfAny);
        Add(ref writer, "REQUEST_METHOD"u8, head.MethodText(request.Bytes));
        Add(ref writer, "SERVER_PROTOCOL"u8, head.RequestLine(request.Bytes)[^"HTTP/1.1".Length..]);
        // Routers need the URL from before any rewrite. Its dot segments are resolved if they were for guards.
        Add(ref writer, "REQUEST_URI"u8, received.Path, received.Query);
        Add(ref writer, "QUERY_STRING"u8, rewritten.Query.IsEmpty ? default : rewritten.Query[1..]);
        Add(ref writer, "PATH_INFO"u8, Unescape(FindPathInfo(request, script, rewritten.NormalizedPath)));
    }

    /// <param name="path">Normalized, and without the prefix.</param>
    private static ReadOnlySpan<byte> FindPathInfo(RequestContext request, PhpScript script, ReadOnlySpan<byte> path)
    {
        if (!ReferenceEquals(script, PhpScript.Program))
            return script.FindPathInfo(path);
        // Stripping the prefix has left a slash that the URL does not have.
        return path is [(byte)'/'] && request.View().NormalizedPath.SequenceEqual(request.BackendRules!.StrippedPrefix) ? default : path;
    }

    private void AddEndpoints(ref RecordWriter writer, RequestContext request, scoped ReadOnlySpan<byte> writtenHost)
    {
        var client = request.Client;
        var host = _text.AsSpan(0, UriNormalizer.NormalizeHost(writtenHost, _text, out var nameLength));
        Add(ref writer, "SERVER_NAME"u8, host[..nameLength]);
        var destination = client.Destination;
        long port = destination.Port;
        // Applications build URLs from the port, so behind a proxy it must be the visitor's.
        if (client.Visitor is not null && (nameLength == host.Length || !HeadSyntax.TryParseDigits(host[(nameLength + 1)..], out port)))
            port = client.IsTls ? 443 : 80;
        Add(ref writer, "SERVER_ADDR"u8, Format(destination));
        Add(ref writer, "SERVER_PORT"u8, Format(port));
        Add(ref writer, "REMOTE_ADDR"u8, Format(client.Source));
        Add(ref writer, "REMOTE_PORT"u8, Format(client.Source.Port));
        // A CGI program may take the mere presence of this variable for a login.
        if (request.User is not null || !_php!.RunsOneProgram)
            Add(ref writer, "REMOTE_USER"u8, request.User);
        if (request.User is not null && _php!.RunsOneProgram)
            Add(ref writer, "AUTH_TYPE"u8, "Basic"u8);
        Add(ref writer, "REQUEST_SCHEME"u8, client.IsTls ? "https"u8 : "http"u8);
        if (client.IsTls)
            Add(ref writer, "HTTPS"u8, "on"u8);
    }

    private void AddHeaders(ref RecordWriter writer, scoped ReadOnlySpan<byte> head)
    {
        var lines = CollectionsMarshal.AsSpan(_lines);
        for (var i = 0; i < lines.Length; i++)
        {
            var name = lines[i].Name(head);
            if (name.IsEmpty)
                continue;
            var text = new HeadWriter(_text);
            text.Add("HTTP_"u8);
            text.Add(name);
            var variable = text.WrittenFrom(0);
            Ascii.ToUpperInPlace(variable, out _);
            variable.Replace((byte)'-', (byte)'_');
            foreach (ref var other in lines[(i + 1)..])
            {
                if (!other.IsNamed(head, name))
                    continue;
                text.Add(variable.SequenceEqual("HTTP_COOKIE"u8) ? "; "u8 : ", "u8);
                text.Add(other.Value(head));
                other = default;
            }

            Add(ref writer, variable, lines[i].Value(head), text.Written[variable.Length..]);
        }
    }

    private void SplitLines(ReadOnlySpan<byte> head)
    {
        _lines.Clear();
        for (var start = head.IndexOf((byte)'\n') + 1; head[start..].IndexOf((byte)'\n') is > 1 and var length; start += length + 1)
            _lines.Add(new Line(start, head[start..].IndexOf((byte)':'), start + length - 1));
    }

    private ReadOnlySpan<byte> Find(ReadOnlySpan<byte> head, scoped ReadOnlySpan<byte> name)
    {
        foreach (var line in _lines)
        {
            if (line.IsNamed(head, name))
                return line.Value(head);
        }

        return default;
    }

    private ReadOnlySpan<byte> Unescape(scoped ReadOnlySpan<byte> path)
    {
        var length = 0;
        for (; !path.IsEmpty; length++)
        {
            var isEscape = path is [(byte)'%', _, _, ..]
                && byte.TryParse(path[1..3], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _text[length]);
            if (!isEscape)
                _text[length] = path[0];
            path = path[(isEscape ? 3 : 1)..];
        }

        return _text.AsSpan(0, length);
    }

    private ReadOnlySpan<byte> Format(SocketName name) => _text.AsSpan(0, AddressText.Write(name.AddressBytes, _text));

    private ReadOnlySpan<byte> Format(long number)
    {
        var text = new HeadWriter(_text);
        text.Add(number);
        return text.Written;
    }

    private readonly record struct Line(int Start, int NameLength, int End)
    {
        public ReadOnlySpan<byte> Name(ReadOnlySpan<byte> head) => head.Slice(Start, NameLength);

        public ReadOnlySpan<byte> Value(ReadOnlySpan<byte> head) => HeadSyntax.Trim(head[(Start + NameLength + 1)..End]);

        public bool IsNamed(ReadOnlySpan<byte> head, ReadOnlySpan<byte> name) =>
            NameLength == name.Length && Ascii.EqualsIgnoreCase(Name(head), name);
    }
}
