using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Commands;

/// <summary>Selects the columns that a terminal shows. Pipes, <c>-o wide</c> and JSON get all of them.</summary>
internal static class BriefColumns
{
    /// <summary>By row type. A column with a question mark appears only if a row has a value in it.</summary>
    public static readonly IReadOnlyDictionary<Type, string> ByRow = new Dictionary<Type, string>
    {
        [typeof(StatusRow)] = "level text since?",
        [typeof(AlertRow)] = "state level until? undelivered? text",
        [typeof(ServiceRow)] = "service protocol state servers primary? sessions total failsOn?",
        [typeof(SiteRow)] = "site state servers requests errors certificate? failsOn?",
        [typeof(AddressRow)] = "address state since sessions check serves",
        [typeof(ErrorConsole.SummaryRow)] = "count last target server? status cause",
        [typeof(ErrorConsole.RequestRow)] = "time target request? status cause",
        [typeof(AdminMessages.CertificateRow)] = "names state ends error?",
        [typeof(AdminMessages.VipRow)] = "name addresses owner since pin? route? slots? cause",
        [typeof(AdminMessages.NodeRow)] = "name address status vips sessions version drained? downSince? unreachable?",
        [typeof(AdminMessages.ServerRow)] = "backend server condition since sessions suspect? check",
        [typeof(AdminMessages.TrafficRow)] = "type backend name node sessions rate errors",
        [typeof(AdminMessages.SessionRow)] = "id client backend server phase age",
        [typeof(AdminMessages.TrackRow)] = "name state since vips detail",
        [typeof(CacheMessages.CacheRow)] = "backend node hitPercent objects bytes notStored?",
        [typeof(ServerMessages.SourceRow)] = "backend source node servers age error?",
        [typeof(EventMessages.EventRow)] = "time node subject text",
    };

    public static TextTable Select(Type rowType, TextTable table)
    {
        if (!ByRow.TryGetValue(rowType, out var names))
            return table;

        var head = table.Head.ToList();
        var columns = (from name in names.Split(' ')
                       let column = head.IndexOf(name.TrimEnd('?'))
                       where !name.EndsWith('?') || table.Rows.Any(row => row[column] is not ("-" or "no"))
                       select column).ToList();
        return new(columns.ConvertAll(i => head[i]), [.. table.Rows.Select(row => columns.ConvertAll(i => row[i]))]);
    }
}
