using System.CommandLine;
using System.Reflection;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Lifecycle;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;
using HaActors.Host.Upgrade;
using HaActors.Host.Worker;
using HaActors.Net.Common;
using HaActors.Proxy.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Cli;

/// <summary>
/// The new program's side of <see cref="UpgradeTrial"/>. It does as much of a start as is possible beside the running node, and changes
/// nothing.
/// </summary>
internal static class UpgradeTrialCommand
{
    public static Command Create(TextWriter output, TextWriter errors)
    {
        var format = new Argument<string>("FORMAT");
        var config = CommonOptions.CreateConfig();
        var command = new Command(UpgradeTrial.Subcommand) { format, config };
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            var problems = FindProblems(parsed.GetValue(format)!, parsed.GetValue(config)!);
            problems.ForEach(errors.WriteLine);
            if (problems.Count > 0)
                return ExitStatus.StartFailed;
            output.WriteLine(UpgradeTrial.ProgramPrefix + OwnProgram.Description);
            output.WriteLine(UpgradeTrial.Success);
            return ExitStatus.Success;
        });
        return command;
    }

    private static List<string> FindProblems(string format, string file)
    {
        if (format != NodeHandoff.Formats)
            return [$"{UpgradeTrial.OtherFormatPrefix}{format}, and this release reads {NodeHandoff.Formats}; restart the node"];
        if (FindDamagedAssembly() is { } damaged)
            return [damaged];

        using var loader = NodeLoader.CreateReadOnly(file, StateFolder.PathOf(""));
        var result = loader.Load(new HaConfigReader(Interfaces.ReadLocal(), Environment.MachineName)).RefuseUndecided();
        if (result.Settings is not { } settings)
            return [.. result.Errors.Select(error => $"{error}")];
        if (UnsupportedReleases.Contains(RunningRelease.Find(settings.Admin.Pbm.Socket)))
            return [NodeHandoff.DescribeTooOld("the running node")];

        List<string> problems =
        [
            .. TlsValidation.BuildContexts(settings.Services),
            .. Privileges.OfThisProcess().FindMissing(settings),
            .. GeoIpCheck.FindErrors(settings.Services),
            .. StoredState.FindUnreadableFiles(StateFolder.PathOf(""), settings.Cluster.Name),
            .. FindPendingFiles(loader.StoreOf(settings.Cluster.Name), result),
        ];
        if (TryWorker(settings) is { } failure)
            problems.Add(failure);
        return problems;
    }

    /// <summary>The next start or reload would publish them, although the operator may not have finished.</summary>
    private static IEnumerable<string> FindPendingFiles(RevisionStore? store, ConfigResult result)
    {
        var changes = store is null ? new FileChanges() : new FileChangeFinder(store).Find(result);
        if (FileChanges.ExcludeDeployed(changes.Edited.Concat(changes.Conflicts), result) is [_, ..] pending)
        {
            yield return $"Changed but not in effect: {FileChanges.NamesOf(pending)}. Before the upgrade, publish the change with "
                + "haactors reload or config publish FILE, or discard it with haactors config fetch FILE.";
        }
    }

    private static string? TryWorker(HostSettings settings)
    {
        using var supervisor = new ProxySupervisor(NullLogger.Instance);
        using var proxy = supervisor.CreateProxy(settings.Services);
        try
        {
            proxy.Started.GetAwaiter().GetResult();
            return null;
        }
        catch (WorkerStartException e)
        {
            return e.Message;
        }
    }

    /// <summary>The runtime loads an assembly only when it is needed, so an incomplete installation would otherwise fail later.</summary>
    private static string? FindDamagedAssembly()
    {
        try
        {
            foreach (var name in typeof(UpgradeTrialCommand).Assembly.GetReferencedAssemblies())
                Assembly.Load(name);
            return null;
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            return $"the installation is damaged: {e.Message.Trim()}";
        }
    }
}
