using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Net.Names;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Health.Schedule;

/// <summary>
/// A TCP check on the scheduler's epoll. Like <see cref="TcpProbe"/> it connects and resets as soon as the server responds, but a probe of
/// a literal address needs no task or allocation. Ten thousand probes a second use a fraction of one CPU.
/// </summary>
internal sealed class ConnectCheck : ScheduledCheck
{
    private readonly ProbeTarget _target;
    private readonly string _timedOut;
    private readonly bool _isName;
    private SocketName _server;
    private bool _isSocketReusable;
    private ConnectSocket? _socket;
    private int _lookups;

    public ConnectCheck(CheckScheduler scheduler, CheckSettings check, ProbeTarget target, CheckStart start, Action<CheckReport> onReport)
        : base(scheduler, check, start, onReport)
    {
        _target = target;
        _timedOut = $"no connection within {ProbeTimeout.TotalMilliseconds:0} ms";
        _isName = !IPAddress.TryParse(target.Host, out var address);
        if (address is not null)
            SetAddress(address);
    }

    /// <summary>Handles the success or failure of the connection attempt.</summary>
    public void OnEvent(EpollEvents events)
    {
        if (_socket is null)
            return;
        // A successful connection needs no error query.
        Complete((events & (EpollEvents.Error | EpollEvents.HangUp)) == 0 ? 0 : Sockets.GetAndClearError(_socket.Fd));
    }

    /// <summary>Called if the server has not responded immediately.</summary>
    public void OnPending() => WaitForDeadline();

    /// <summary>Completes the probe.</summary>
    /// <param name="error">An errno, or 0 for success.</param>
    public void Complete(int error)
    {
        AbortProbe();
        ReportResult(error);
    }

    protected override void StartProbe()
    {
        if (!_isName)
        {
            Connect();
            return;
        }

        WaitForDeadline();
        _ = LookUpAsync(++_lookups);
    }

    protected override void OnTimeout()
    {
        var detail = _socket is null ? _target.LookupTimeoutMessage : _timedOut;
        AbortProbe();
        CompleteProbe(ProbeCode.L4TOUT, detail);
    }

    protected override void AbortProbe()
    {
        if (_socket is not null)
            Scheduler.Sockets.Release(_socket, _isSocketReusable);
        _socket = null;
    }

    private async Task LookUpAsync(int lookup)
    {
        var found = await _target.Names.FindAsync(_target.Lookup).ConfigureAwait(false);
        Scheduler.Post(() =>
        {
            if (IsRunning && lookup == _lookups)
                OnResolved(found);
        });
    }

    private void OnResolved(HostAddress host)
    {
        if (host.Address is null)
        {
            CompleteProbe(ProbeCode.L4CON, host.Failure);
            return;
        }

        SetAddress(host.Address);
        Connect();
    }

    private void SetAddress(IPAddress address)
    {
        _server = new SocketName(new IPEndPoint(address, _target.Port));
        // The kernel permanently ties an IPv6 socket to the interface of a link-local server, or to IPv4 (tcp_v6_connect in
        // net/ipv6/tcp_ipv6.c).
        _isSocketReusable = !address.IsIPv6LinkLocal && !address.IsIPv4MappedToIPv6;
    }

    private void Connect()
    {
        _socket = Scheduler.Sockets.BeginConnect(this, _server, out var error);
        if (_socket is null)
            ReportResult(error);
    }

    private void ReportResult(int error)
    {
        if (error == 0)
            CompleteProbe(ProbeCode.L4OK, "");
        else if (error == Errno.ConnectionRefused)
            CompleteProbe(ProbeCode.L4CON, Marshal.GetPInvokeErrorMessage(error), isPortClosed: true);
        else
            CompleteProbe(Errno.IsOutOfResources(error) ? ProbeCode.SOCKERR : ProbeCode.L4CON, Marshal.GetPInvokeErrorMessage(error));
    }
}
