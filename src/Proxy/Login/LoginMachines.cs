using HaActors.Net.Model;

namespace HaActors.Proxy.Login;

/// <summary>The state machines of one login phase. A session holds them only until a server has accepted its login.</summary>
internal sealed class LoginMachines
{
    /// <summary>The approximate bytes of these objects.</summary>
    public const int Size = 3 * 1024;

    private readonly (ClientDialogue Client, ServerLogin Server) _imap;
    private readonly (ClientDialogue Client, ServerLogin Server) _pop3;

    public LoginMachines()
    {
        _imap = (new ImapDialogue(Credentials), new ImapServerLogin(Credentials));
        _pop3 = (new Pop3Dialogue(Credentials), new Pop3ServerLogin(Credentials));
    }

    public LoginProtocol Protocol { get; set; }

    public Credentials Credentials { get; } = new();

    public ClientDialogue Client => Protocol == LoginProtocol.Imap ? _imap.Client : _pop3.Client;

    public ServerLogin Server => Protocol == LoginProtocol.Imap ? _imap.Server : _pop3.Server;
}
