using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>IMAP's state "not authenticated" (RFC 9051 section 6.2).</summary>
internal sealed class ImapDialogue(Credentials credentials) : ClientDialogue(credentials)
{
    private int _lineStart;     // the offset after the last literal that the incomplete command has announced
    private int _literals;

    public override void WriteTemporaryFailure(ref HeadWriter reply) =>
        Reply(Status.No, "[UNAVAILABLE] The mail server is temporarily unavailable. Try again later."u8, ref reply);

    public override void WriteRefusal(ref HeadWriter reply) => Reply(Status.No, "[CONTACTADMIN] This login is not permitted."u8, ref reply);

    public override void WriteClosing(ReadOnlySpan<byte> reason, ref HeadWriter reply)
    {
        reply.Add("* BYE "u8);
        reply.Add(reason);
        reply.Add("\r\n"u8);
    }

    protected override void Greet(ref HeadWriter reply)
    {
        _lineStart = _literals = 0;
        reply.Add("* OK ["u8);
        WriteCapabilities(ref reply);
        reply.Add("] Ready.\r\n"u8);
    }

    protected override int FindCommandEnd(Span<byte> input, ref HeadWriter reply)
    {
        int end;
        while ((end = Lines.FindEnd(input, _lineStart)) >= 0)
        {
            var hasLiteral = ImapSyntax.EndsWithLiteral(Lines.TrimEnd(input[_lineStart..end]), out var length, out var awaitsContinuation);
            // A command that will be refused ends here, so that the client does not send its password.
            if (!hasLiteral || (awaitsContinuation && !TakesLiterals(input[..end])))
            {
                _lineStart = _literals = 0;
                return end;
            }

            _lineStart = end + length;
            if (_lineStart > LoginLimits.MaxInputLength || ++_literals > LoginLimits.MaxLiterals)
                return int.MaxValue;
            if (awaitsContinuation)
                reply.Add("+ OK\r\n"u8);
        }

        return -1;
    }

    protected override ClientStep Execute(Span<byte> command, ref HeadWriter reply)
    {
        var tag = Lines.TakeWord(ref command);
        if (!ImapSyntax.IsTag(tag) || !Credentials.Tag.TrySet(tag))
        {
            Credentials.Tag.TrySet("*"u8);
            return RefuseInvalid("Invalid tag."u8, ref reply);
        }

        var name = Lines.TakeWord(ref command);
        if (name.Is("LOGIN"u8))
            return Login(command, ref reply);
        if (name.Is("AUTHENTICATE"u8))
            return BeginSasl(command, ref reply);
        if (name.Is("STARTTLS"u8))
            return StartTls(ref reply);
        if (name.Is("LOGOUT"u8))
        {
            WriteClosing("Logging out."u8, ref reply);
            Reply(Status.Ok, "Completed."u8, ref reply);
            return ClientStep.Logout;
        }

        if (name.Is("CAPABILITY"u8))
        {
            reply.Add("* "u8);
            WriteCapabilities(ref reply);
            reply.Add("\r\n"u8);
        }
        else if (name.Is("ID"u8))
        {
            // It is never forwarded: Dovecot would take the client's address from it.
            reply.Add("* ID NIL\r\n"u8);
        }
        else if (!name.Is("NOOP"u8) && !name.Is("ENABLE"u8))
        {
            return RefuseInvalid("Unknown command, or not valid before the login."u8, ref reply);
        }

        return Reply(Status.Ok, "Completed."u8, ref reply);
    }

    protected override void WriteStatus(Status status, ref HeadWriter reply)
    {
        reply.Add(Credentials.Tag.Value);
        reply.Add(status switch
        {
            Status.Ok => " OK "u8,
            Status.No => " NO "u8,
            _ => " BAD "u8,
        });
    }

    protected override ClientStep RefuseWithoutTls(ref HeadWriter reply) =>
        Reply(Status.No, "[PRIVACYREQUIRED] Passwords are accepted only with TLS."u8, ref reply);

    private bool TakesLiterals(Span<byte> command)
    {
        Lines.TakeWord(ref command);
        var name = Lines.TakeWord(ref command);
        return name.Is("ID"u8) || (name.Is("LOGIN"u8) && AcceptsPasswords);
    }

    private ClientStep Login(Span<byte> arguments, ref HeadWriter reply)
    {
        if (!AcceptsPasswords)
            return RefuseWithoutTls(ref reply);
        Credentials.Clear();
        var isValid = ImapSyntax.TryTakeString(ref arguments, out var name) && Credentials.TrySetName(name)
            && ImapSyntax.TryTakeString(ref arguments, out var password) && Credentials.Password.TrySet(password)
            && arguments.IsEmpty;
        return isValid ? ClientStep.Login : RefuseCredentials(ref reply);
    }

    // The list is fixed, because no server is known yet. The server's reply to the login has its own.
    private void WriteCapabilities(ref HeadWriter reply)
    {
        reply.Add("CAPABILITY IMAP4rev1 SASL-IR ID ENABLE IDLE LITERAL+"u8);
        if (OffersTls)
            reply.Add(" STARTTLS"u8);
        reply.Add(AcceptsPasswords ? " AUTH=PLAIN AUTH=LOGIN"u8 : " LOGINDISABLED"u8);
    }
}
