using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>POP3's state AUTHORIZATION (RFC 1939 section 4), with CAPA (RFC 2449), STLS (RFC 2595) and AUTH (RFC 5034).</summary>
internal sealed class Pop3Dialogue(Credentials credentials) : ClientDialogue(credentials)
{
    public override void WriteTemporaryFailure(ref HeadWriter reply) =>
        Reply(Status.No, "[SYS/TEMP] The mail server is temporarily unavailable. Try again later."u8, ref reply);

    public override void WriteRefusal(ref HeadWriter reply) => Reply(Status.No, "[SYS/PERM] This login is not permitted."u8, ref reply);

    public override void WriteClosing(ReadOnlySpan<byte> reason, ref HeadWriter reply) => Reply(Status.No, reason, ref reply);

    protected override void Greet(ref HeadWriter reply) => Reply(Status.Ok, "Ready."u8, ref reply);

    protected override ClientStep Execute(Span<byte> command, ref HeadWriter reply)
    {
        var name = Lines.TakeWord(ref command);
        if (name.Is("USER"u8))
            return ReadName(command, ref reply);
        if (name.Is("PASS"u8))
            return ReadPassword(command, ref reply);
        if (name.Is("AUTH"u8))
            return command.IsEmpty ? ListMechanisms(ref reply) : BeginSasl(command, ref reply);
        if (name.Is("STLS"u8))
            return StartTls(ref reply);
        if (name.Is("CAPA"u8))
            return ListCapabilities(ref reply);
        if (!name.Is("QUIT"u8))
            return RefuseInvalid("Unknown command, or not valid before the login."u8, ref reply);
        Reply(Status.Ok, "Logging out."u8, ref reply);
        return ClientStep.Logout;
    }

    protected override void WriteStatus(Status status, ref HeadWriter reply) => reply.Add(status == Status.Ok ? "+OK "u8 : "-ERR "u8);

    // [AUTH] would make a client ask for a new password.
    protected override ClientStep RefuseWithoutTls(ref HeadWriter reply) =>
        Reply(Status.No, "[SYS/PERM] Passwords are accepted only with TLS."u8, ref reply);

    private ClientStep ReadName(Span<byte> name, ref HeadWriter reply)
    {
        if (!AcceptsPasswords)
            return RefuseWithoutTls(ref reply);
        Credentials.Clear();
        return Credentials.TrySetName(name) ? Reply(Status.Ok, "Send the password."u8, ref reply) : RefuseCredentials(ref reply);
    }

    private ClientStep ReadPassword(Span<byte> password, ref HeadWriter reply)
    {
        if (!AcceptsPasswords)
            return RefuseWithoutTls(ref reply);
        return !Credentials.Name.IsEmpty && Credentials.Password.TrySet(password) ? ClientStep.Login : RefuseCredentials(ref reply);
    }

    // Clients from before CAPA ask in this way.
    private ClientStep ListMechanisms(ref HeadWriter reply)
    {
        reply.Add(AcceptsPasswords ? "+OK\r\nPLAIN\r\nLOGIN\r\n.\r\n"u8 : "+OK\r\n.\r\n"u8);
        return ClientStep.Continue;
    }

    private ClientStep ListCapabilities(ref HeadWriter reply)
    {
        reply.Add("+OK\r\nCAPA\r\nTOP\r\nUIDL\r\nRESP-CODES\r\nPIPELINING\r\nAUTH-RESP-CODE\r\n"u8);
        if (OffersTls)
            reply.Add("STLS\r\n"u8);
        if (AcceptsPasswords)
            reply.Add("USER\r\nSASL PLAIN LOGIN\r\n"u8);
        reply.Add(".\r\n"u8);
        return ClientStep.Continue;
    }
}
