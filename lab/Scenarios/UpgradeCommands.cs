using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Runs the operator commands of an <see cref="Upgrade"/>, and checks that every acknowledged command is in effect on every node.
/// </summary>
/// <param name="newPrograms">The folder of the new programs.</param>
internal sealed class UpgradeCommands(ScenarioReporter reporter, LabSite site, string newPrograms)
{
    private static readonly FrontendState Spare = SiteLayout.SpareFrontend;
    private static readonly TimeSpan ConvergenceTimeout = TimeSpan.FromSeconds(20);

    private readonly CommandLedger _ledger = new();
    private LabNode? _staysDrained;

    /// <summary>The configuration of a spare frontend, which one of the operator commands closes.</summary>
    public static string Config => $"ha.frontends.{Spare.Frontend} {{ bind = [\"*:{Spare.Port}\"], backend = app }}";

    public void SetBeforeUpgrade()
    {
        reporter.Step("Admin commands are run on the earlier version");
        var via = site.Nodes[0];
        _staysDrained = site.GetNode("h3");
        Run(via, new Drain(_staysDrained.Name), "yes");
        Run(via, new Pin("v1"), "h2");
        Run(via, new ServerState("app", "s1a"), "maint");
        Run(via, new ServerWeight("app", "s2a"), "7");
        Run(via, Spare, "drain");
        Run(via, new Ban(), "yes");
        CheckSettingsPersist();
    }

    /// <summary>
    /// Runs commands while versions are mixed. Some of them change a second field of a server that an earlier command changed.
    /// </summary>
    public void SetWhileMixed()
    {
        reporter.Step("Commands on both versions");
        var (upgraded, earlier) = (site.Nodes[0], site.Nodes[^1]);
        Run(upgraded, new Pin("v2"), upgraded.Name);
        Run(upgraded, new ServerWeight("app", "s1a"), "50");
        Run(earlier, new Pin("v3"), earlier.Name);
        Run(earlier, new ServerState("app", "s2a"), "drain");
        CheckSettingsPersist();
    }

    /// <summary>
    /// Drains a node and waits for the drain to finish. A refused drain is tolerated, because the SIGTERM that follows also hands the
    /// addresses over.
    /// </summary>
    public void DrainAndWait(LabNode node) => Run(node, new Drain(node.Name), "yes", "-wait", "yes", "-timeout", "50s");

    public void Undrain(LabNode node)
    {
        if (node != _staysDrained)
            Run(node, new Drain(node.Name), "no");
    }

    public void CheckSettingsPersist()
    {
        List<SettingReading> readings = [];
        reporter.Await(ConvergenceTimeout, "every drain, pin, server state, weight, closed frontend and ban holds on every node", () =>
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(500));
            return (readings = _ledger.Read(site.Nodes)).All(reading => reading.Holds);
        });
        foreach (var reading in readings.Where(reading => !reading.Holds))
            reporter.Log(reading.ToString());
    }

    /// <summary>Resets all settings, to check that the new version can undo commands that the earlier version ran.</summary>
    public void ResetAll()
    {
        foreach (var reading in _ledger.Read(site.Nodes).Where(reading => reading.AgreedValue != reading.Setting.Default))
            Run(site.Nodes[0], reading.Setting, reading.Setting.Default);
        CheckSettingsPersist();
    }

    /// <summary>
    /// While nodes run different versions, a command may be refused, but only with a message that gives the mixed versions as the reason.
    /// </summary>
    private void Run(LabNode via, Setting setting, string value, params string[] switches)
    {
        var command = $"on {via.Name}: pbm {setting.FormatCommand(value)}";
        var (status, output, error) = via.Pbm([.. setting.FormatCommand(value).Split(' '), .. switches]);
        _ledger.Record(setting, value, acknowledged: status == 0, command);
        var message = (output + error).Trim().ReplaceLineEndings("; ");
        var isMixed = site.Nodes.Any(node => node.Programs == newPrograms) && site.Nodes.Any(node => node.Programs != newPrograms);
        var namesReason = message.Contains("version", StringComparison.Ordinal) || message.Contains("upgrade", StringComparison.Ordinal);
        reporter.Check(status == 0 || (isMixed && namesReason), status == 0 ? command : $"{command} was refused: {message}");
    }
}
