using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Faults;

/// <summary>Writes a new revision of the shared configuration file and sends SIGHUP to every running node.</summary>
internal sealed record Reload(int Revision) : Fault
{
    public override string Description => $"reload revision {Revision}";

    public override void Inject(ExplorerSite site)
    {
        site.WriteConfig(Revision);
        Concurrently.ForEach(site.Nodes, node => site.Signal(node.Name, LabNative.SigHangUp));
    }
}

/// <summary>Runs a <c>pbm</c> command on one node. The command counts as acknowledged if its exit status is 0.</summary>
internal sealed record OperatorCommand(string Via, Setting Setting, string Value) : Fault
{
    public override string Description => $"on {Via}: pbm {Setting.FormatCommand(Value)}";

    public override void Inject(ExplorerSite site)
    {
        var (status, output, error) = Setting.Execute(site, site.GetNode(Via), Value);
        site.Ledger.Record(Setting, Value, acknowledged: status == 0, $"{Description} ({Clock.Format(Clock.Now)})");
        site.AddToTimeline($"{Description}: exit status {status}: {(output + error).Trim().ReplaceLineEndings("; ")}");
    }
}
