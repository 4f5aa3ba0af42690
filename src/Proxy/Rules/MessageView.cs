using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The input of rules: one message and its client. For connection rules, the message is the first request, if a rule tests it.
/// </summary>
/// <param name="request">Null for a response.</param>
/// <param name="status">The status of a response; otherwise 0.</param>
/// <param name="changes">The changes that rules have made so far; null to view the message as received.</param>
internal readonly ref struct MessageView(
    ReadOnlySpan<byte> bytes, MessageHead head, RequestHead? request, int status, IRuleClient client, MessageChanges? changes)
{
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public MessageHead Head { get; } = head;

    public RequestHead? Request { get; } = request;

    public int Status { get; } = status;

    /// <summary>The headers that carry the authenticated user's identity, or null.</summary>
    public FieldLines? Identity { get; init; }

    public IRuleClient Client => client;

    /// <summary>The request that is being processed. Null for connection rules.</summary>
    public IRequestState? State { get; init; }

    /// <summary>For a response, its request. It has the changes of the request's rules if this view has those of the response's.</summary>
    public MessageView OfRequest => Request is null && State is { } state
        ? state.ViewRequest(isFinal: changes is not null) with { Role = Role, ReadingKind = ReadingKind, Reading = Reading }
        : this;

    public bool IsForSite => State is { IsForSite: true };

    /// <summary>Set by a <see cref="GuardCondition"/> for its tests, like the next three.</summary>
    public TestRole Role { get; init; }

    public NameKind NameKind { get; init; }

    public ReadingKind ReadingKind { get; init; }

    /// <summary>Replaces the path, unless it is empty.</summary>
    public ReadOnlySpan<byte> Reading { get; init; }

    public Disputes? Disputes => changes?.Disputes;

    /// <summary>The header lines that rules have added, as far as this view has them.</summary>
    public ReadOnlySpan<byte> AddedHeaders => (changes?.Headers ?? Identity) is { } added ? added.All : default;

    /// <summary>The name that a basic-auth rule has verified, or empty.</summary>
    public ReadOnlySpan<byte> User => State?.User;

    /// <summary>The server name of the client's TLS handshake, or empty.</summary>
    public ReadOnlySpan<byte> TlsServerName => client.TlsServerName;

    public ReadOnlySpan<byte> TlsProtocol => client.Connection.TlsProtocol;

    public ReadOnlySpan<byte> TlsCipher => client.Connection.TlsCipher;

    /// <summary>A random number that is the same for all rules of one request or, without a request, of one connection.</summary>
    public uint Draw => State?.Draw ?? (uint)HashCode.Combine(client.Id);

    /// <summary>The client's address. It counts as <see cref="MissingData"/> while it is in doubt.</summary>
    public SocketName Source
    {
        get
        {
            if (Request is not null && State?.AddressDoubt is { } doubt)
                MissingData.Reason = doubt;
            return client.Source;
        }
    }

    /// <summary>The address that the client connected to.</summary>
    public SocketName Destination => client.Destination;

    /// <summary>The loop time.</summary>
    public long Now => client.Connection.Loop.Now;

    /// <summary>True if the proxy terminates TLS for the client.</summary>
    public bool IsTls => client.IsTls;

    public (bool Exist, bool IsClientHello) FirstBytes => client.FirstBytes;

    /// <summary>Available only to connection rules.</summary>
    public ClientPreface Preface { get; init; }

    /// <summary>The request's path as the client or a rule wrote it.</summary>
    public ReadOnlySpan<byte> RawPath => changes is { HasTarget: true } ? changes.Path : Request!.Path(Bytes);

    /// <summary>The request's path as the server receives it: see <see cref="NormalizedTarget.HasDotSegments"/>.</summary>
    public ReadOnlySpan<byte> Path => Normalized is { HasDotSegments: true } target ? target.Path : RawPath;

    public ReadOnlySpan<byte> NormalizedPath => Normalized is { Differs: true } target ? target.Path : RawPath;

    /// <summary>
    /// The request's normalized target. If path normalization is off, the object stays empty and reports that the target is unchanged.
    /// </summary>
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

    /// <summary>The request's query, including its question mark; empty if there is none.</summary>
    public ReadOnlySpan<byte> Query => changes is { HasTarget: true } ? changes.Query : Request!.Query(Bytes);

    /// <summary>The request's path and query.</summary>
    public ReadOnlySpan<byte> RawUrl => changes is { HasTarget: true } ? changes.Target : Request!.Url(Bytes);

    /// <summary>Gets a variable that a rule has set.</summary>
    public bool TryGetVariable(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        value = default;
        var at = 0;
        changes?.Unknown?.OnRead(name, isVariable: true);
        return changes is not null && changes.Variables.TryGetNext(name, ref at, out value);
    }

    /// <summary>Gets the value that a variable would have if the rule that set it had read the normalized path and host.</summary>
    public bool TryGetNormalizedVariable(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        value = default;
        var at = 0;
        changes?.Unknown?.OnRead(name, isVariable: true);
        return changes is not null && changes.NormalizedVariables.TryGetNext(name, ref at, out value);
    }

    /// <summary>
    /// Gets the next value of a header. For an absolute target, Host comes from the target, as it does for the server. If the Host header
    /// were used instead, a client could present one host to the proxy and another to the server.
    /// </summary>
    /// <param name="name">The lowercase name.</param>
    /// <param name="position">The search position; start with 0.</param>
    public bool TryGetNextHeader(scoped ReadOnlySpan<byte> name, scoped ref int position, out ReadOnlySpan<byte> value)
    {
        changes?.Unknown?.OnRead(name, isVariable: false);
        var fields = Head.Fields;
        if (Request is { IsAbsolute: true } && changes is not { SetsHost: true } && name.SequenceEqual("host"u8))
        {
            value = Request.Authority(Bytes);
            return position++ == 0;
        }

        for (; position < fields.Length; position++)
        {
            ref readonly var field = ref fields[position];
            if ((changes is not null && field.Removed) || !MessageHead.IsNamed(Bytes, field, name))
                continue;
            value = Head.GetValue(Bytes, field);
            position++;
            return true;
        }

        value = default;
        if ((changes?.Headers ?? Identity) is not { } added)
            return false;
        var at = position - fields.Length;
        var found = added.TryGetNext(name, ref at, out value);
        position = at + fields.Length;
        return found;
    }
}
