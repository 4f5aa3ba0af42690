using HaActors.Actors;
using HaActors.Host.Commands;
using HaActors.Host.Config;
using HaActors.Host.Haproxy;
using HaActors.Host.Http;
using HaActors.Host.Logging;
using HaActors.Host.Management;
using HaActors.Host.Peers;

namespace HaActors.Host;

/// <summary>Keeps one node running until it is told to stop: an incarnation after the other.</summary>
internal sealed class NodeRunner(Reloader reloader, NodeServices services, StopSignals signals)
{
    private const string Source = "host";

    /// <summary>Limit on the start of all listeners.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(20);

    /// <summary>Kept from the time for an orderly stop for the release of the addresses and for leaving the cluster.</summary>
    private static readonly TimeSpan LeaveReserve = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan ShortestDrain = TimeSpan.FromMilliseconds(500);

    /// <summary>How long an operator's request waits for the next incarnation. It covers the first pause and a start.</summary>
    private static readonly TimeSpan RejoinWait = TimeSpan.FromSeconds(2);

    private readonly GuardianLink _link = new(RejoinWait);
    private readonly Backoff _backoff = new();
    private readonly ServiceManager _systemd = ServiceManager.OfThisProcess();

    private volatile Incarnation? _incarnation;

    /// <summary>Whether this node has left its cluster for another one.</summary>
    private bool _moves;

    private HostSettings Settings => reloader.Current;

    /// <summary>Runs until a stop is asked for; the exit status.</summary>
    /// <param name="errors">Takes the sentence that says why the start failed.</param>
    public async Task<int> RunAsync(TextWriter errors)
    {
        using var socket = OpenHaproxySocket(errors);
        if (socket is null)
            return ExitStatus.StartFailed;
        using var pbm = OpenPbm(errors);
        if (pbm is null)
            return ExitStatus.StartFailed;
        // No cluster hears of a node whose pages have no place.
        await using var pages = new StatusPages(Settings.Admin.Http, Settings.Services.Node.Name, services.Tally);
        Incarnation incarnation;
        try
        {
            incarnation = Incarnation.Start(reloader, services, _link);
        }
        catch (Exception e) when (Settings.Akka.Length > 0)
        {
            // Only Akka itself knows which values its keys may have.
            errors.WriteLine($"haactors: cannot start with this akka block: {Printable.Of(e.GetBaseException().Message)}");
            return ExitStatus.BadConfiguration;
        }

        pbm.Serve(incarnation.Managed);
        var started = incarnation.StartFailureAsync(StartLimit);
        _ = SearchAsync(incarnation, wasRemoved: false);
        await Task.WhenAny(started, signals.StopRequested);
        if (started.IsCompleted && await started is { } failure)
        {
            errors.WriteLine($"haactors: {failure}");
            await Task.WhenAny(incarnation.LeaveAsync(), Task.Delay(LeaveReserve));
            return ExitStatus.StartFailed;
        }

        Serve(incarnation);
        pages.Console = socket.Console = incarnation.Console;
        signals.ReloadRequested += Reload;
        HostLog.Current.Info(Source, $"node {Settings.Services.Node.Name} serves {Settings.Services.Vips.Length} VIPs and {Settings.Services.Frontends.Length} frontends");
        if (Settings.IsOpenToStrangers)
            HostLog.Current.Warning(Source, CheckNotes.OpenPort(Settings));
        _systemd.Ready();
        _ = new OwnAddressWatch(Settings.Services, Interfaces.OfThisMachine, LostAddress, text => HostLog.Current.Info(Source, text)).RunAsync(signals.StopRequested);
        while (await Task.WhenAny(signals.StopRequested, incarnation.Ended) != signals.StopRequested)
        {
            if (await NextAsync() is not { } next)
            {
                _systemd.Stopping();
                await new BareStop(Settings, services).RunAsync(DrainLimit, signals.HurryRequested);
                return ExitStatus.Success;
            }

            incarnation = next;
            Serve(next);
            pbm.Serve(next.Managed);
        }

        await StopAsync(incarnation);
        return ExitStatus.Success;
    }

    /// <summary>Null: its place cannot be had, which was said.</summary>
    private HaproxySocket? OpenHaproxySocket(TextWriter errors)
    {
        try
        {
            return HaproxySocket.Start(Settings.Admin.HaproxySocket, Settings.Services.Node.Name, services.Tally);
        }
        catch (IOException e)
        {
            errors.WriteLine($"haactors: {e.Message}");
            return null;
        }
    }

    /// <summary>Returns null after reporting that the port is not available.</summary>
    private PbmServer? OpenPbm(TextWriter errors)
    {
        try
        {
            return new PbmServer(Settings.Admin.Pbm, Palettes.All);
        }
        catch (IOException e)
        {
            errors.WriteLine($"haactors: {e.Message}");
            return null;
        }
    }

    private void Serve(Incarnation incarnation)
    {
        _incarnation = incarnation;
        ApplySettings apply = incarnation.ReconfigureAsync;
        reloader.Apply = apply;
        _ = incarnation.Ended.ContinueWith(_ => reloader.EndOf(apply), TaskScheduler.Default);
    }

    private void LostAddress(string text)
    {
        HostLog.Current.Warning(Source, text);
        _incarnation?.Warn(Settings.Services.Node.Name, text);
    }

    private void Reload() => _ = ReloadAsync();

    private async Task ReloadAsync()
    {
        _systemd.Reloading();
        await reloader.ReloadEventuallyAsync();
        _systemd.Ready();
    }

    /// <summary>The incarnation after one that ended; null: a stop was asked for meanwhile.</summary>
    private async Task<Incarnation?> NextAsync()
    {
        while (true)
        {
            var moves = _moves;
            _moves = false;
            if (!moves && !await PauseAsync())
                return null;
            try
            {
                var next = Incarnation.Start(reloader, services, _link);
                _ = SearchAsync(next, wasRemoved: !moves);
                return next;
            }
            catch (Exception e)
            {
                HostLog.Current.Error(Source, $"cannot start again: {e.GetBaseException().Message}");
            }
        }
    }

    /// <summary>False: a stop was asked for meanwhile.</summary>
    private async Task<bool> PauseAsync()
    {
        var wait = _backoff.Next();
        HostLog.Current.Warning(Source, $"this node is out of the cluster; its addresses and connections go on, it joins again in {wait.TotalSeconds:0} s");
        return await Task.WhenAny(signals.StopRequested, Task.Delay(wait)) != signals.StopRequested;
    }

    private async Task SearchAsync(Incarnation incarnation, bool wasRemoved)
    {
        if (await new ClusterSearch(Settings, incarnation, services.Outside, wasRemoved, signals.StopRequested).RunAsync())
            _moves = true;
    }

    private TimeSpan DrainLimit =>
        Settings.ShutdownTimeout - LeaveReserve is var drain && drain > ShortestDrain ? drain : ShortestDrain;

    private async Task StopAsync(Incarnation incarnation)
    {
        _systemd.Stopping();
        HostLog.Current.Info(Source, $"stopping, for at most {Durations.Format(Settings.ShutdownTimeout)}; a second signal hurries");
        var deadline = Task.WhenAny(Task.Delay(Settings.ShutdownTimeout), signals.HurryRequested);
        var stopped = incarnation.StopServingAsync(DrainLimit, Settings.ShutdownTimeout);
        await Task.WhenAny(stopped, deadline);
        await Task.WhenAny(incarnation.LeaveAsync(), deadline);
        HostLog.Current.Info(Source, deadline.IsCompleted ? "stopped without waiting any longer" : "stopped");
    }
}
