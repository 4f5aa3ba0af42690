using System.Buffers;
using System.Buffers.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>What the caller of a <see cref="ClientDialogue"/> does after it has sent the reply.</summary>
internal enum ClientStep : byte
{
    /// <summary>Receive more input.</summary>
    NeedsInput,

    /// <summary>Pass the rest of the input.</summary>
    Continue,

    /// <summary>Discard the rest of the input, and begin the TLS handshake.</summary>
    StartTls,

    /// <summary>Repeat the login at the user's server. The client has no reply yet.</summary>
    Login,

    /// <summary>Close, because the client has logged out.</summary>
    Logout,

    /// <summary>Close, because the client has exceeded a bound.</summary>
    Reject,
}

/// <summary>
/// The node's dialogue with a client that has not logged in: a state machine from bytes to bytes, without sockets or clocks. This class
/// has the bounds and SASL, and a subclass has the commands of its protocol. No reply repeats the client's text, except a valid tag.
/// </summary>
internal abstract class ClientDialogue(Credentials credentials)
{
    private enum SaslState : byte
    {
        None,
        AwaitsPlain,
        AwaitsName,
        AwaitsPassword,
    }

    protected enum Status : byte
    {
        Ok,

        /// <summary>The command is valid, but refused.</summary>
        No,
        Bad,
    }

    private SaslState _sasl;
    private int _commands;
    private int _invalidCommands;

    /// <summary>True until the client has begun TLS, if it can.</summary>
    public bool OffersTls { get; private set; }

    protected bool AcceptsPasswords { get; private set; }

    protected Credentials Credentials => credentials;

    /// <param name="acceptsPasswords">True if the connection has TLS already, or needs none.</param>
    public void Begin(bool offersTls, bool acceptsPasswords, ref HeadWriter reply)
    {
        OffersTls = offersTls;
        AcceptsPasswords = acceptsPasswords;
        _sasl = SaslState.None;
        _commands = _invalidCommands = 0;
        credentials.Clear();
        Greet(ref reply);
    }

    /// <summary>Handles at most one command, or one line of a SASL exchange.</summary>
    /// <param name="input">All bytes that have not been consumed, at most <see cref="LoginLimits.MaxInputLength"/>. It is modified.</param>
    public ClientStep Read(Span<byte> input, ref HeadWriter reply, out int consumed)
    {
        var end = _sasl == SaslState.None ? FindCommandEnd(input, ref reply) : Lines.FindEnd(input, 0);
        consumed = 0;
        if (end > LoginLimits.MaxInputLength || (end < 0 && input.Length >= LoginLimits.MaxInputLength))
            return Reject("The command is too long."u8, ref reply);
        if (end < 0)
            return ClientStep.NeedsInput;

        consumed = end;
        var line = Lines.TrimEnd(input[..end]);
        if (_sasl != SaslState.None)
            return ContinueSasl(line, ref reply);
        if (++_commands > LoginLimits.MaxCommands)
            return Reject("Too many commands before the login."u8, ref reply);
        var invalidBefore = _invalidCommands;
        var step = Execute(line, ref reply);
        if (_invalidCommands == invalidBefore)
            _invalidCommands = 0;
        return step;
    }

    /// <summary>Writes the reply to a login that the node could not bring to a server. Clients keep their password after it.</summary>
    public abstract void WriteTemporaryFailure(ref HeadWriter reply);

    /// <summary>Refuses a login without blaming the password.</summary>
    public abstract void WriteRefusal(ref HeadWriter reply);

    /// <summary>Writes the last line before the node closes the connection.</summary>
    public abstract void WriteClosing(ReadOnlySpan<byte> reason, ref HeadWriter reply);

    protected abstract void Greet(ref HeadWriter reply);

    /// <summary>Returns the length of the first command, or -1 if it is incomplete. It may exceed the bound and the input.</summary>
    protected virtual int FindCommandEnd(Span<byte> input, ref HeadWriter reply) => Lines.FindEnd(input, 0);

    /// <param name="command">Without its final line ending.</param>
    protected abstract ClientStep Execute(Span<byte> command, ref HeadWriter reply);

    protected abstract void WriteStatus(Status status, ref HeadWriter reply);

    protected abstract ClientStep RefuseWithoutTls(ref HeadWriter reply);

    protected ClientStep Reply(Status status, ReadOnlySpan<byte> text, ref HeadWriter reply)
    {
        WriteStatus(status, ref reply);
        reply.Add(text);
        reply.Add("\r\n"u8);
        return ClientStep.Continue;
    }

    protected ClientStep RefuseInvalid(ReadOnlySpan<byte> text, ref HeadWriter reply) =>
        ++_invalidCommands < LoginLimits.MaxInvalidCommands
            ? Reply(Status.Bad, text, ref reply)
            : Reject("Too many invalid commands."u8, ref reply);

    protected ClientStep RefuseCredentials(ref HeadWriter reply)
    {
        credentials.Clear();
        return Reply(Status.Bad, "The name or password is missing, malformed or too long."u8, ref reply);
    }

    protected ClientStep StartTls(ref HeadWriter reply)
    {
        if (!OffersTls)
            return Reply(Status.Bad, "TLS is already active or not available."u8, ref reply);
        OffersTls = false;
        AcceptsPasswords = true;
        credentials.Clear();
        Reply(Status.Ok, "Begin TLS negotiation now."u8, ref reply);
        return ClientStep.StartTls;
    }

    /// <param name="arguments">The mechanism, and optionally the initial response.</param>
    protected ClientStep BeginSasl(Span<byte> arguments, ref HeadWriter reply)
    {
        credentials.Clear();
        var mechanism = Lines.TakeWord(ref arguments);
        var isPlain = mechanism.Is("PLAIN"u8);
        if (!isPlain && !mechanism.Is("LOGIN"u8))
            return Reply(Status.No, "Unsupported authentication mechanism."u8, ref reply);
        if (!AcceptsPasswords)
            return RefuseWithoutTls(ref reply);

        _sasl = isPlain ? SaslState.AwaitsPlain : SaslState.AwaitsName;
        // "=" is an empty initial response (RFC 4959 section 3).
        if (!arguments.IsEmpty && !arguments.Is("="u8))
            return ContinueSasl(arguments, ref reply);
        // The challenges of LOGIN are "Username:" and "Password:".
        reply.Add(isPlain ? "+ \r\n"u8 : "+ VXNlcm5hbWU6\r\n"u8);
        return ClientStep.Continue;
    }

    private ClientStep ContinueSasl(Span<byte> response, ref HeadWriter reply)
    {
        var state = _sasl;
        _sasl = SaslState.None;
        if (response.Is("*"u8))
        {
            credentials.Clear();
            return Reply(Status.Bad, "Authentication cancelled."u8, ref reply);
        }

        var isValid = Base64.DecodeFromUtf8InPlace(response, out var length) == OperationStatus.Done && state switch
        {
            SaslState.AwaitsPlain => credentials.TrySetPlain(response[..length]),
            SaslState.AwaitsName => credentials.TrySetName(response[..length]),
            _ => credentials.Password.TrySet(response[..length]),
        };
        if (!isValid)
            return RefuseCredentials(ref reply);
        if (state != SaslState.AwaitsName)
            return ClientStep.Login;
        _sasl = SaslState.AwaitsPassword;
        reply.Add("+ UGFzc3dvcmQ6\r\n"u8);
        return ClientStep.Continue;
    }

    private ClientStep Reject(ReadOnlySpan<byte> reason, ref HeadWriter reply)
    {
        WriteClosing(reason, ref reply);
        return ClientStep.Reject;
    }
}
