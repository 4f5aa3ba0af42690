using HaActors.Actors;
using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Host.Config;
using HaActors.Host.Logging;
using HaActors.Host.Peers;
using HaActors.Host.State;
using HaActors.Net.Forwarding;
using HaActors.Net.Handover;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Link;
using HaActors.Net.Names;
using HaActors.Net.Native;
using HaActors.Net.Proxy;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Status;
using HaActors.Net.Tracking;

namespace HaActors.Host;

/// <summary><c>haactors node</c>: runs the node until it is told to stop.</summary>
internal static class NodeCommand
{
    private static readonly TimeSpan TakeDownLimit = TimeSpan.FromSeconds(3);

    // By then the runtime has compiled what runs again and again. Its compiler leaves more than 10 MB behind, which malloc would keep for good.
    private static readonly TimeSpan TrimAfter = TimeSpan.FromSeconds(90);

    public static int Run(ConfigSource source, TextWriter errors)
    {
        var interfaces = Interfaces.OfThisMachine();
        var result = source.Read(new HaConfigReader(interfaces, Environment.MachineName), 1);
        foreach (var error in result.Errors)
            errors.WriteLine(error);
        if (result.Settings is not { } settings)
            return ExitStatus.BadConfiguration;

        HostLog.Current = HostLog.OnConsole(settings.LogLevel);
        var obstacles = StartCheck.Obstacles(settings, interfaces, Privileges.OfThisProcess()).ToArray();
        foreach (var obstacle in obstacles)
            errors.WriteLine($"haactors: {obstacle}");
        foreach (var note in RootPrograms.Notes(settings.Services))
            HostLog.Current.Warning("host", note);
        return obstacles.Length > 0 ? ExitStatus.StartFailed : Serve(new Reloader(source, result, Interfaces.OfThisMachine), errors);
    }

    /// <summary>Makes what outlives the actor systems, runs them, and takes it down again.</summary>
    private static int Serve(Reloader reloader, TextWriter errors)
    {
        CrashReport.Install(errors);
        using var signals = new StopSignals();
        using var trim = new Timer(_ => NativeHeap.Trim(), null, TrimAfter, Timeout.InfiniteTimeSpan);
        IRedundancyEngine? redundancy = null;
        IDataPlane? dataPlane = null;
        TrackBoard? tracks = null;
        SessionLog? log = null;
        IHandoverNetwork? handover = null;
        var arp = new ArpSettings();
        var problems = new NodeProblems(TimeProvider.System);
        var wire = new WireMonitor(TimeProvider.System);
        var news = new SystemNews();
        news.Lost += loss => HostLog.Current.Write(loss.Refusal is null ? LogLevelName.Info : LogLevelName.Warning, "system", $"{loss.What}: {loss.Text}");
        ICheckScheduler? checks = null;
        KernelBans? bans = null;
        var notify = new NotifyQueues(new ProgramRunner());
        try
        {
            log = SessionLogs.Open(reloader.Current);
            signals.ReopenRequested += () => SessionLogs.Reopen(log);
            var forwarding = new KernelForwarding(news, text => HostLog.Current.Warning("forward", text), problems: problems);
            var nodeSettings = reloader.Current.Services.Node;
            var proxy = new DataPlane(
                log: log, bufferSize: nodeSettings.BufferSize, http2MemoryMegabytes: nodeSettings.Http2MemoryMegabytes);
            dataPlane = new TwoPlanes(proxy, forwarding);
            bans = new KernelBans(dataPlane.Guard, news, text => HostLog.Current.Write(LogLevelName.Info, "bans", text));
            handover = StartHandover(reloader.Current, arp, news);
            var engine = redundancy = StartRedundancy(reloader.Current, arp, news, forwarding.Descriptor, handover, wire);
            tracks = TrackBoard.Start(
                reloader.Current.Services.Tracks, TimeProvider.System, track => engine.SetTrack(track.Name, track.Effect, track.Detail));
            checks = new CheckScheduler();
            var names = new HostNames();
            TemplateFile.Attach(names.Templates);
            var banFile = BanFile.OfService(problems);
            var services = new NodeServices(
                redundancy, dataPlane, handover, new ProbeFactory(names), checks, names, new PlanMemory(), TimeProvider.System)
            {
                Templates = names.Templates,
                Tracks = tracks,
                Notify = notify,
                News = news,
                Problems = problems,
                Wire = wire,
                BanStore = banFile,
                Intent = IntentFile.Open(reloader.Current.Cluster.Name, problems),
            };
            foreach (var ban in banFile?.Read() ?? [])
                services.Bans.Take(ban, dataPlane.Guard.Bans, DateTimeOffset.UtcNow);
            HostLog.Current.LineLost += cause => services.Tally.Count("log", "lost", cause);
            HostLog.Current.LineLost += cause => problems.Raise("log", "process", $"log lines were lost: {cause}", lifetime: DiskMonitor.LossLifetime);
            var folders = DiskMonitor.FoldersOfThisProcess(reloader.Current.SessionLog?.File);
            _ = new DiskMonitor(problems, folders, () => log?.Dropped ?? 0, DiskMonitor.FreeBytesAt).RunAsync(signals.StopRequested);
            Strangers.Current.Refused += cause => services.Tally.Count("connections", "refused", CountersActor.KindOf(cause));
            return new NodeRunner(reloader, services, signals).RunAsync(errors).GetAwaiter().GetResult();
        }
        catch (Exception e) when (log is null && e is IOException)
        {
            errors.WriteLine($"haactors: ha.log.sessions.to: {e.Message}");
            return ExitStatus.StartFailed;
        }
        catch (LinkException e)
        {
            errors.WriteLine($"haactors: {e.Message}");
            return ExitStatus.StartFailed;
        }
        catch (Exception e)
        {
            CrashReport.Say(e, errors);
            return ExitStatus.Fault;
        }
        finally
        {
            TakeDown(redundancy, handover, bans, dataPlane, tracks, checks, notify, log);
        }
    }

    /// <summary>Addresses first: as long as they point here, nobody else serves them. A part that hangs must not keep the process.</summary>
    private static void TakeDown(params IDisposable?[] parts)
    {
        foreach (var part in parts)
        {
            if (part is not null && !Task.Run(part.Dispose).Wait(TakeDownLimit))
                HostLog.Current.Error("host", $"{part.GetType().Name} did not end within {TakeDownLimit.TotalSeconds:0} s");
        }
    }

    private static IHandoverNetwork StartHandover(HostSettings settings, ArpSettings arp, SystemNews news) => settings.Services.Vips.IsEmpty
        ? new NoMoves()
        : new HandoverNetwork(settings.Services.Node.Interface, settings.Services.Node.Address, text => HostLog.Current.Warning("handover", text), arp, news);

    private static IRedundancyEngine StartRedundancy(
        HostSettings settings, ArpSettings arp, SystemNews news, int keptOpen, IHandoverNetwork handover, WireMonitor wire)
    {
        var node = settings.Services.Node;
        var links = settings.Services.Vips.GroupBy(v => v.Interface)
            .Select(g => new RedundancyLink(g.Key, g.Key == node.Interface ? node.Address : null, NeedsV4: g.Any(v => !v.IsV6)))
            .ToArray();
        return links.Length == 0
            ? new NoVips()
            : RedundancyEngine.Start(links, new RedundancyOptions
            {
                Arp = arp,
                News = news,
                Wire = wire,
                KeptOpen = keptOpen,
                Cluster = settings.Cluster.Name,
                NodeEnded = handover.Relieve,
                Notice = text => HostLog.Current.Warning("redundancy", text),
                Trace = settings.LogLevel == LogLevelName.Debug ? text => HostLog.Current.Write(LogLevelName.Debug, "redundancy", text) : null,
            });
    }
}
