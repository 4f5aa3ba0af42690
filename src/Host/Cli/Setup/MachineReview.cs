using HaActors.Config;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Import;
using HaActors.Import.Haproxy;
using HaActors.Net.Model;
using HaActors.Net.Names;

namespace HaActors.Host.Cli.Setup;

/// <summary>The result of checking an imported file against this machine, while the old programs still run.</summary>
/// <param name="Findings">Failures of the rehearsal that are no reason to wait.</param>
internal sealed record MachineReview(List<Blocker> Blockers, List<string> Findings)
{
    private const string NotePrefix = "note: ";

    /// <summary>What a check of the file has to say, apart from the blockers.</summary>
    public List<string> Notes { get; private init; } = [];

    /// <param name="checkKernel">Null to leave this machine's kernel, firewall, libraries and ports out.</param>
    public static MachineReview Run(
        string file, Translation translation, Func<NodeConfiguration, KernelCheck>? checkKernel, TextWriter progress)
    {
        var interfaces = translation.Interfaces;
        var rehearsal = new MachineReview([], []);
        using var messages = new StringWriter();
        var status = CheckCommand.Run(file, interfaces, TextWriter.Null, messages, stateFolder: null, checkKernel);
        var lines = $"{messages}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var failures = lines.Where(line => status != ExitStatus.Success && !line.StartsWith(NotePrefix, StringComparison.Ordinal)).ToList();
        if (new HaConfigReader(interfaces, Environment.MachineName).ReadFile(file, revision: 1).Settings is { } settings)
        {
            failures.AddRange(MissingPrograms.FindWarnings(settings.Services).Select(text => $"{text}. Correct that, or remove its use."));
            failures.AddRange(settings.Services.Vips.Where(vip => !interfaces.Has(vip.Interface))
                .Select(vip => $"ha.vips.{vip.Name}.interface = {vip.Interface}: write one of {interfaces.NameList}."));
            rehearsal = Rehearse(settings, translation, progress);
            if (checkKernel is not null)
                failures.AddRange(JoinRequirements.Of(settings, members: []).FindBindErrors(new ReplacedDaemons().FindHaproxyPorts()));
        }

        var notes = lines.Except(failures).Select(line => line.Replace(NotePrefix, ""));
        var fatal = failures.Select(text => new Blocker(text) { IsFatal = true });
        return rehearsal with { Blockers = [.. fatal, .. rehearsal.Blockers], Notes = [.. notes] };
    }

    /// <summary>Tries the servers, and compares the files of the running HAProxy with those that were read.</summary>
    /// <param name="old">Null if the machine has no old files.</param>
    public static MachineReview Rehearse(HostSettings settings, Translation? old, TextWriter progress)
    {
        var source = old?.Haproxy ?? new([], []);
        var rehearsal = new ServerRehearsal(source.Servers, new HostNames()) { Progress = progress };
        var review = rehearsal.RunAsync(settings.Services.Backends).GetAwaiter().GetResult();
        foreach (var path in JoinRequirements.Of(settings, members: []).FindHaproxyPaths())
            review.CompareFiles(path, source);
        return review;
    }

    /// <param name="path">A file or folder that the running HAProxy reads.</param>
    internal void CompareFiles(string path, HaproxySource imported)
    {
        try
        {
            var files = ImportFile.Expand(path, "*.cfg").ToDictionary(file => file, imported.Compare);
            var isPartlyRead = files.Values.Any(each => each.IsCopied);
            foreach (var (file, (missing, isCopied)) in files.Where(each => each.Value.Missing.Count > 0))
            {
                var text = $"The running HAProxy reads {file}. These sections of it were not imported: {string.Join(", ", missing)}.";
                if (isCopied)
                    Findings.Add(text);
                else
                    Blockers.Add(new(text, new Correction("Add to the command:", $"--haproxy {(isPartlyRead ? file : path)}")));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Findings.Add($"Could not confirm that the running HAProxy's files were imported: {e.Message}");
        }
    }
}
