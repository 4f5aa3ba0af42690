using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Import;
using HaActors.Net.Model;

namespace HaActors.Host.Cli.Setup;

/// <summary>The result of checking an imported file against this machine, while the old programs still run.</summary>
internal sealed record MachineReview(List<Blocker> Blockers, List<string> Notes)
{
    private const string NotePrefix = "note: ";

    /// <param name="checkKernel">Null to leave this machine's kernel, firewall, libraries and ports out.</param>
    public static MachineReview Run(string file, Interfaces interfaces, Func<NodeConfiguration, KernelCheck>? checkKernel)
    {
        using var messages = new StringWriter();
        var status = CheckCommand.Run(file, interfaces, TextWriter.Null, messages, stateFolder: null, checkKernel);
        var lines = $"{messages}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var failures = lines.Where(line => status != ExitStatus.Success && !line.StartsWith(NotePrefix, StringComparison.Ordinal)).ToList();
        if (new HaConfigReader(interfaces, Environment.MachineName).ReadFile(file, revision: 1).Settings is { } settings)
        {
            failures.AddRange(MissingPrograms.FindWarnings(settings.Services).Select(text => $"{text}. Correct that, or remove its use."));
            failures.AddRange(settings.Services.Vips.Where(vip => !interfaces.Has(vip.Interface))
                .Select(vip => $"ha.vips.{vip.Name}.interface = {vip.Interface}: write one of {interfaces.NameList}."));
            if (checkKernel is not null)
                failures.AddRange(JoinRequirements.Of(settings, members: []).FindBindErrors(new ReplacedDaemons().FindHaproxyPorts()));
        }

        var notes = lines.Except(failures).Select(line => line.Replace(NotePrefix, ""));
        return new MachineReview(failures.ConvertAll(text => new Blocker(text)), [.. notes]);
    }
}
