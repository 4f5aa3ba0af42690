using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;

namespace HaActors.Proxy.Tcp;

/// <summary>The phase LoggingIn, for a frontend that reads the login of IMAP or POP3.</summary>
internal sealed partial class TcpSession
{
    public override ReadOnlySpan<byte> RoutedName => _login is null ? default : _login.RoutedName;

    public override ReadOnlySpan<byte> AcceptedName => _login is null ? default : _login.AcceptedName;

    public override bool OmitsTls => _login is { OmitsTls: true };

    void IExchangeOwner.OnServerLost() => Kill(SessionOutcome.ServerReset);

    /// <summary>
    /// Returns true if the server's side must end with a FIN, which the kernel repeats. A server without a link would miss a reset, and
    /// keep the mailbox open after its user has moved.
    /// </summary>
    private bool TryPrepareServerClose(SessionOutcome outcome)
    {
        if (AcceptedName.IsEmpty || outcome == SessionOutcome.InternalError || _exchange.Connection is not { Fd: >= 0 } server)
            return false;
        // Unread input would turn the close into a reset.
        server.DiscardInput(out _);
        Sockets.SetUserTimeout(server.Fd, MailServerWatch.MaxCloseTime);
        return true;
    }

    private void StartLogin()
    {
        _login ??= new LoginPhase(this, _exchange);
        _phase = Phase.LoggingIn;
        Frontend.Pending.Add(this);
        // Registering reports any data that has arrived.
        Client.Readable &= Client.IsRegistered;
        if (!Client.IsRegistered && !Client.TryRegister())
            End(SessionOutcome.NoResources);
        else if (!_login.TryBegin(Frontend.Settings.Login!))
            End(SessionOutcome.ClientReset);
        else
            ContinueLogin();
    }

    private void ContinueLogin()
    {
        switch (_login!.Process())
        {
            case LoginProgress.Pending:
                SetTimer(_login.Deadline - Loop.Now);
                break;
            case LoginProgress.StartTls:
                StartTls();
                break;
            case LoginProgress.Accepted:
                _phase = Phase.Relaying;
                _tunnel.Begin();
                _login.MoveTo(_upstream, _downstream);
                Loop.Wheel.Set(this, _tunnel.Deadline);
                Forward();
                break;
            default:
                End(_login.Outcome, hasReplied: true);
                break;
        }
    }
}
