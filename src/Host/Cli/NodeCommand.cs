using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Host.Common;
using HaActors.Host.Downloads;
using HaActors.Host.Lifecycle;
using HaActors.Host.Logging;
using HaActors.Host.Peers;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;
using HaActors.Host.Upgrade;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Cli;

/// <summary><c>haactors node</c>: runs the node until it receives a stop signal.</summary>
internal static partial class NodeCommand
{
    public static int Run(ConfigSource source, TextWriter errors)
    {
        var arrival = UpgradeArrival.Begin(errors);
        ProxySupervisor.PrepareProtocol();
        ActorSystemFactory.Prepare();
        if (arrival?.Handoff is { Failure: not null, Founding: { } founding })
            source = founding.Undo(source);
        var status = LoadAndRun(source, arrival, arrival?.Errors ?? errors);
        arrival?.Abandon();
        return status;
    }

    /// <param name="arrival">Null unless an upgrade started this program.</param>
    private static int LoadAndRun(ConfigSource source, UpgradeArrival? arrival, TextWriter errors)
    {
        var interfaces = Interfaces.ReadLocal();
        var reader = new HaConfigReader(interfaces, Environment.MachineName) { OmitsUnusablePages = true };
        var state = StateFolder.PathOf("");
        using var loader = new NodeLoader(source, cluster => state is null ? null : RevisionStore.Open(state, cluster))
        {
            MemberFolder = state,
        };
        var result = loader.Load(reader);
        if ((result.Settings ?? reader.ReadMachine(result.Own)) is not { } machine)
            return RejectConfiguration(result, errors);

        using var logs = ProcessLog.CreateForConsole(machine.LogLevel, machine.LogFormat);
        var members = new MemberRoster(machine, StoredState.ReadMembers(state));
        machine = machine with { Cluster = machine.Cluster with { Seeds = members.Contacts } };
        result = members.ApplyTo(StartupCatchUp.RunAsync(loader, reader, result, machine, members, logs).GetAwaiter().GetResult());
        if (members.Current.IsRetired)
            return RefuseRetiredNode(members, state, logs, errors);
        StartupCatchUp.ContactNamesakeAsync(machine, members).GetAwaiter().GetResult();
        if (members.Displacement is { } displacement)
        {
            errors.WriteLine($"haactors: {displacement}");
            return ExitStatus.Retired;
        }

        // Before an upgrade, the previous program has reloaded the files.
        if (arrival is null && new AcceptedFiles(state).FindEarlier(result) is { } earlier
            && loader.Load(reader.WithEarlierFiles(earlier)) is { Settings: not null } kept)
        {
            result = members.ApplyTo(kept);
            if (EmptiedFiles.DescribeKept(result) is { } emptied)
                LogConfigWarning(logs.CreateLogger("host"), emptied);
        }

        result = UndecidedSettings.RefuseNew(result, state);
        result = StoredMailMap.KeepUnlessSafe(result, StoredState.ReadMailboxes(state));
        if (result.Settings is not { } settings)
        {
            StartupCatchUp.ReportFailureAsync(result, machine, $"{result.Errors[0]}", logs).GetAwaiter().GetResult();
            return RejectConfiguration(result, errors);
        }

        var startErrors = StartCheck.FindErrors(settings, interfaces, Preflight.Privileges.OfThisProcess()).ToArray();
        foreach (var startError in startErrors)
            errors.WriteLine($"haactors: {startError}");
        foreach (var note in RootPrograms.FindWarnings(settings.Services))
            LogConfigWarning(logs.CreateLogger("host"), note);
        if (startErrors.Length > 0)
        {
            StartupCatchUp.ReportFailureAsync(result, machine, startErrors[0], logs).GetAwaiter().GetResult();
            return ExitStatus.StartFailed;
        }

        foreach (var restriction in Preflight.Privileges.OfThisProcess().FindRestrictions(settings))
            LogConfigWarning(logs.CreateLogger("host"), restriction);
        members.Enroll(result);
        var copies = new CopyStore(state);
        StartupCatchUp.FetchListsAsync(settings with { Cluster = machine.Cluster }, copies).GetAwaiter().GetResult();
        var reloader = new Reloader(loader, result, Interfaces.ReadLocal, logs.CreateLogger("reload"), copies) { Members = members };
        reloader.Reloaded += next => (logs.Level, logs.Format) = (next.LogLevel, next.LogFormat);
        var status = NodeProcess.Run(reloader, logs, arrival, errors);
        // systemd must not keep restarting a copy, which would take over during the next restart of its original.
        return members.Displacement is null ? status : ExitStatus.Retired;
    }

    private static int RefuseRetiredNode(MemberRoster members, string? folder, ILoggerFactory logs, TextWriter errors)
    {
        // Stores the retirement, because the next start may find no other node.
        using var state = new StoredState(folder, new NodeProblems(TimeProvider.System), logs.CreateLogger("state"));
        state.Attach(members);
        errors.WriteLine($"haactors: {MemberList.RetirementNotice}");
        return ExitStatus.Retired;
    }

    private static int RejectConfiguration(ConfigResult result, TextWriter errors)
    {
        foreach (var error in result.Errors)
            errors.WriteLine(error);
        return ExitStatus.BadConfiguration;
    }

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogConfigWarning(ILogger logger, string warning);
}
