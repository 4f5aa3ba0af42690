using HaActors.Net.Native;

namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>What rules look at: one message, and who sent it. Of a connection there is only who, and the TLS server name in place of the message.</summary>
/// <param name="request">Null when the message is an answer.</param>
/// <param name="status">Of an answer; else 0.</param>
/// <param name="changes">What rules have made of it so far; null: it is looked at as it came.</param>
internal readonly ref struct MessageView(ReadOnlySpan<byte> bytes, MessageHead head, RequestHead? request, int status, Session session, MessageChanges? changes)
{
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public MessageHead Head { get; } = head;

    public RequestHead? Request { get; } = request;

    public int Status { get; } = status;

    /// <summary>Who asks.</summary>
    public SocketName Source => session.Introduction.Source;

    /// <summary>Where the client connected to.</summary>
    public SocketName Destination => session.Introduction.Destination(session.Client.Fd);

    /// <summary>By the loop's clock.</summary>
    public long Now => session.Client.Loop.Now;

    /// <summary>The client speaks TLS with us.</summary>
    public bool IsTls => session.Client.IsSecure;

    /// <summary>The request's path as the client or a rule wrote it.</summary>
    public ReadOnlySpan<byte> RawPath => changes is { HasTarget: true } ? changes.Path : Request!.Path(Bytes);

    /// <summary>The request's path as the server receives it: see <see cref="NormalizedTarget.HasDotSegments"/>.</summary>
    public ReadOnlySpan<byte> Path => Normalized is { HasDotSegments: true } target ? target.Path : RawPath;

    public ReadOnlySpan<byte> NormalizedPath => Normalized is { Differs: true } target ? target.Path : RawPath;

    /// <summary>The request's normalized target. With raw matching it never differs.</summary>
    public NormalizedTarget Normalized
    {
        get
        {
            var target = changes is { HasTarget: true } ? changes.Normalized : Request!.Normalized;
            if (Request!.NormalizesPath)
                target.Load(RawPath, Query);
            return target;
        }
    }

    /// <summary>Of a request, with its question mark; empty if there is none.</summary>
    public ReadOnlySpan<byte> Query => changes is { HasTarget: true } ? changes.Query : Request!.Query(Bytes);

    /// <summary>Of a request: the path with its query.</summary>
    public ReadOnlySpan<byte> RawUrl => changes is { HasTarget: true } ? changes.Target : Request!.Url(Bytes);

    /// <summary>What rules have noted under a name; false: nothing.</summary>
    public bool TryVariable(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        value = default;
        var at = 0;
        return changes is not null && changes.Variables.Next(name, ref at, out value);
    }

    /// <summary>A variable as it would be if its rule had read the normalized path and host.</summary>
    public bool TryNormalizedVariable(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        value = default;
        var at = 0;
        return changes is not null && changes.NormalizedVariables.Next(name, ref at, out value);
    }

    /// <summary>
    /// The next value of a header. With an absolute target that of Host is in the target, as the server will hear: a client could show one host to us
    /// and another to the server.
    /// </summary>
    /// <param name="name">In lower case.</param>
    /// <param name="place">Where to look on; 0 at first.</param>
    public bool Next(scoped ReadOnlySpan<byte> name, scoped ref int place, out ReadOnlySpan<byte> value)
    {
        var fields = Head.Fields;
        if (Request is { IsAbsolute: true } && changes is not { SetsHost: true } && name.SequenceEqual("host"u8))
        {
            value = Request.Authority(Bytes);
            return place++ == 0;
        }

        for (; place < fields.Length; place++)
        {
            ref readonly var field = ref fields[place];
            if ((changes is not null && field.Removed) || !MessageHead.IsNamed(Bytes, field, name))
                continue;
            value = Head.Value(Bytes, field);
            place++;
            return true;
        }

        value = default;
        if (changes is null)
            return false;
        var at = place - fields.Length;
        var found = changes.Headers.Next(name, ref at, out value);
        place = at + fields.Length;
        return found;
    }
}
