using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Tls;

namespace HaActors.Host.Cli;

/// <summary><c>haactors check</c>: validates a configuration without applying it.</summary>
internal static class CheckCommand
{
    private static readonly string[] MachineChecks =
    [
        "the host name, the interfaces, and whether addresses are in their subnets",
        "programs, libraries, accounts, file permissions, log targets, provider tokens, kernel rules and the firewall",
        "cluster authentication, stored revisions, and the expiry of site certificates",
    ];

    /// <param name="interfaces">
    /// The interfaces of the target machine. Checks that need an interface that is not listed here are skipped, and run when the node
    /// starts.
    /// </param>
    /// <param name="stateFolder">Holds the revisions of <c>config apply</c>. Null to validate the file alone.</param>
    /// <param name="checkKernel">Null to leave this machine's kernel, firewall and libraries out.</param>
    /// <param name="since">The release whose changes are listed. Null for that of the running node.</param>
    /// <param name="piped">The text from standard input. <paramref name="file"/> then only names it in messages.</param>
    public static int Run(
        string file, Interfaces interfaces, TextWriter output, TextWriter errors, string? stateFolder = null,
        Func<NodeConfiguration, KernelCheck>? checkKernel = null, string? since = null, ConfigText? piped = null)
    {
        using var variables = piped is null ? ServiceEnvironment.Borrow(file, errors) : ServiceEnvironment.Borrow(piped, errors);
        using var loader = NodeLoader.CreateReadOnly(SourceOf(file, piped), stateFolder);
        loader.AcceptsOtherFile = true;
        var reader = new HaConfigReader(interfaces, Environment.MachineName);
        var result = loader.Load(reader).RefuseUndecided();
        if (result.Own is { } own && ApplyReader.ReadClusterName(own.Root) is { } name && loader.StoreOf(name)?.IsPermitted() == false)
        {
            errors.WriteLine($"note: this account may not read the revisions in {stateFolder}, so only {file} was checked; run it as root");
            return Run(file, interfaces, output, errors, since: since, piped: piped);
        }

        if (Validate(result, errors) is not { } settings)
        {
            if (stateFolder is not null && result is { Overlay: null, Own.Root: var root } && ApplyReader.IsEnabledIn(root))
                errors.WriteLine($"note: no revision was loaded from {stateFolder}; if the node uses another state folder, add --state");
            return ExitStatus.BadConfiguration;
        }

        if (result.Overlay is not null)
        {
            var revision = loader.StoreOf(settings.Cluster.Name)!.History.Head.Number;
            errors.WriteLine($"note: checked with cluster revision {revision} from {stateFolder}; only local keys are read from {file}");
            if (!ValidateChangedFiles(loader.StoreOf(settings.Cluster.Name)!, result, reader, errors))
                return ExitStatus.BadConfiguration;
            foreach (var warning in FindTextWarnings(loader.StoreOf(settings.Cluster.Name)!, result.Overlay))
                errors.WriteLine($"note: {warning}");
        }

        if (loader.FindIgnoredEdits(result).Message is { } ignored)
            errors.WriteLine($"note: {ignored}");
        var members = StoredState.ReadMembers(stateFolder);
        if (members is { IsRetired: true })
            errors.WriteLine($"note: {MemberList.RetirementNotice}");
        if (members?.Self is { } self && result.Own is { Enrollment: null } && result.Overlay is null)
            errors.WriteLine($"note: checked without the cluster's revision, because this node's file is {self.File}");
        else if (loader.FindUnusedRevision(result) is { } unused)
            errors.WriteLine($"note: the node {unused}");
        if (settings.AllowsUnauthenticatedPeers)
            errors.WriteLine($"note: {ConfigWarnings.FormatNoAuthWarning(settings)}");
        // Without the node's interface, the file is meant for another machine.
        var checksMachine = checkKernel is not null && interfaces.Has(settings.Services.Node.Interface);
        var kernel = checksMachine ? checkKernel!(settings.Services) : KernelCheck.Skipped;
        foreach (var note in ConfigWarnings.Find(settings, interfaces, DateTime.UtcNow).Concat(kernel.Warnings)
            .Concat(ExposedFiles.FindWarnings(settings, result.Written)).Concat(result.Warnings)
            .Concat(new FolderCheck(settings.Services).FindWarnings()))
        {
            errors.WriteLine($"note: {note}");
        }

        ReportChanges(result, since ?? RunningRelease.Find(settings.Admin.Pbm.Socket), errors);
        var failures = kernel.Errors.ToList();
        if (checkKernel is not null && Http3Check.FindError(settings.Services) is { } missingLibrary)
            failures.Add(missingLibrary);
        if (checksMachine && settings.Services.Vips is [var vip, ..] && !PcapLibrary.IsInstalled)
            failures.Add($"ha.vips.{vip.Name}: {PcapLibrary.Missing}");
        if (checksMachine)
            failures.AddRange(GeoIpCheck.FindErrors(settings.Services));
        failures.ForEach(errors.WriteLine);
        return failures.Count > 0 ? ExitStatus.BadConfiguration : ReportSuccess(file, settings, output);
    }

    /// <summary>Validates a configuration for another machine, and lists the checks that only that machine can make.</summary>
    public static int RunOffline(string file, TextWriter output, TextWriter errors, string? since = null, ConfigText? piped = null)
    {
        var result = SourceOf(file, piped).Read(new HaConfigReader(Interfaces.None, hostName: "") { IsOffline = true }, 1);
        foreach (var skipped in MachineChecks.Concat(result.SkippedFiles))
            errors.WriteLine($"skipped: {skipped}");
        if (Validate(result, errors) is not { } settings)
            return ExitStatus.BadConfiguration;
        string[] notes =
        [
            .. result.Warnings, .. IncompleteChains.FindWarnings(settings.Services),
            .. ClientCertificateUsage.FindWarnings(settings.Services),
            .. RouteWarnings.Find(settings.Services),
        ];
        foreach (var note in notes)
            errors.WriteLine($"note: {note}");
        ReportChanges(result, since, errors);
        return ReportSuccess(file, settings, output);
    }

    private static ConfigSource SourceOf(string file, ConfigText? piped) =>
        piped is null ? ConfigSource.FromFile(file) : ConfigSource.FromText(file, piped);

    /// <summary>Validates the revision with the files that a reload would publish. Returns false after writing their errors.</summary>
    private static bool ValidateChangedFiles(RevisionStore store, ConfigResult running, HaConfigReader reader, TextWriter errors)
    {
        var changes = new FileChangeFinder(store).Find(running);
        List<string> faults = [.. changes.Refusals.Values];
        try
        {
            if (changes.Publishable.Concat(changes.Conflicts).ToList() is [_, ..] files)
            {
                var preview = store.Preview(running.Overlay!, FileChanges.Read(files));
                faults.AddRange(ListErrors(reader.ReadDocument(running.Own!, preview, revision: 1)));
            }
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            faults.Add(e.Message);
        }

        string?[] notes =
            [changes.PendingMessage, changes.ConflictMessage, changes.WithheldMessage, changes.OutdatedMessage, .. changes.Rejected.Values];
        foreach (var line in faults.Count > 0 ? faults : notes.OfType<string>().Select(note => $"note: {note}"))
            errors.WriteLine(FileCopies.ShowOriginalPaths(line));
        return faults.Count == 0;
    }

    private static IEnumerable<string> FindTextWarnings(RevisionStore store, ConfigOverlay overlay)
    {
        if (store.ReadBundle(store.History.Head.Bundle) is not { Text: not null } bundle)
            return [];
        var text = ConfigLoader.FromText($"revision {store.History.Head.Number}", bundle.Text);
        return DroppedDefaults.FindWarnings(text, overlay.Written);
    }

    private static void ReportChanges(ConfigResult result, string? since, TextWriter errors)
    {
        if (!ReleaseChanges.IsEarlier(since))
            return;
        if (UnsupportedReleases.Contains(since))
            errors.WriteLine($"warning: upgrade all nodes to {UnsupportedReleases.Oldest} first; its check names the earlier changes");
        foreach (var change in new ChangesSince013(result).Describe())
            errors.WriteLine(change);
        errors.WriteLine($"note: CHANGELOG.md lists all changes since {UnsupportedReleases.Oldest}, including those of commands and logs");
    }

    /// <summary>Returns null after writing the errors of the configuration, or of the TLS contexts that a node builds from it.</summary>
    private static HostSettings? Validate(ConfigResult result, TextWriter errors)
    {
        var messages = ListErrors(result);
        messages.ForEach(errors.WriteLine);
        return messages.Count == 0 ? result.Settings : null;
    }

    private static List<string> ListErrors(ConfigResult result) => result.Settings is null
        ? [.. result.Errors.Select(error => $"{error}")]
        : [.. TlsValidation.BuildContexts(result.Settings.Services).Where(error => !result.SkippedFiles.Any(error.EndsWith))];

    private static int ReportSuccess(string file, HostSettings settings, TextWriter output)
    {
        output.WriteLine($"{file} is good: {string.Join(", ", CountEntries(settings.Services))}");
        return ExitStatus.Success;
    }

    /// <summary>Omits the frontends and backends that sites and services generate.</summary>
    private static IEnumerable<string> CountEntries(NodeConfiguration all)
    {
        var services = all.Frontends.Where(frontend => frontend.ServiceProtocol is not null).Select(service => service.Backend).ToHashSet();
        var frontends = all.Frontends.Count(each => each.ServiceProtocol is null && !all.Sites.Any(site => site.IsKnownTo(each.Name)));
        var generated = all.Sites.SelectMany(site => site.Backends).Concat([SiteSettings.RedirectBackend, SiteSettings.UnknownBackend]);
        var backends = all.Backends.Select(backend => backend.Name).Except(generated).Except(services).Count();
        yield return FormatCount(all.Vips.Length, "VIP");
        if (!all.Sites.IsEmpty)
            yield return FormatCount(all.Sites.Length, "site");
        if (services.Count > 0)
            yield return FormatCount(services.Count, "service");
        if (frontends + backends > 0 || all.Sites.Length + services.Count == 0)
            yield return $"{FormatCount(frontends, "frontend")}, {FormatCount(backends, "backend")}";
    }

    private static string FormatCount(int count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
