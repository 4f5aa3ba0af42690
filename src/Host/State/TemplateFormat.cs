using System.Globalization;
using HaActors.Net.Names;

namespace HaActors.Host.State;

/// <summary>
/// Stores which resolved address is assigned to which server of a server template, so that cookies and maintenance states still refer to
/// the same machines after all nodes have restarted. After the line with the format version, each line has a host, three numbers and the
/// addresses, separated by tabs.
/// </summary>
internal sealed class TemplateFormat() : LineFormat<TemplateAssignment>("haactors-templates 1")
{
    public override string Content => "addresses of template servers";

    protected override string FormatLine(TemplateAssignment each) => string.Create(
        CultureInfo.InvariantCulture,
        $"{each.Host}\t{each.CreatedUnixMs}\t{each.Version}\t{each.ChangedUnixMs}\t{string.Join('\t', each.Addresses)}");

    protected override TemplateAssignment? ParseLine(string line) =>
        line.Split('\t') is [var host, var created, var version, var changed, .. var addresses]
        && long.TryParse(created, CultureInfo.InvariantCulture, out var createdAt)
        && long.TryParse(version, CultureInfo.InvariantCulture, out var number)
        && long.TryParse(changed, CultureInfo.InvariantCulture, out var changedAt)
        && new TemplateAssignment(host, [.. addresses], createdAt, number, changedAt) is var assignment && assignment.IsValid()
            ? assignment
            : null;
}
