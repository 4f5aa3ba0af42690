using System.Net;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Lists;
using HaActors.Host.Revisions;
using HaActors.Host.Worker;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>Connects the lists that change at run time with the node's settings and status.</summary>
internal static class ListReports
{
    public static void Connect(WorkerProxy proxy, Reloader reloader, NodeProblems problems)
    {
        IReadOnlyList<string> changedLists = [];
        reloader.Lists = proxy;
        reloader.Reloaded += _ => ReportEmptyLists();
        ReportEmptyLists();
        reloader.Downloads.UpdateProxyAsync = proxy.UpdateDownloadsAsync;
        proxy.ListOptions = new ListOptions
        {
            ReadCopy = reloader.Downloads.Read,
            ListNodes = () => ListNodes(reloader),
            KeepsContent = () => (reloader.Incoming ?? reloader.Current).Admin.HaproxySocket?.Level == PbmLevel.Admin,
            OriginalOf = file => Path.GetFullPath(FileCopies.ShowOriginalPaths(file)),
            Report = changed =>
            {
                changedLists = changed;
                Report(changed, isMember: reloader.Current.Admin.Apply is not null, problems);
                ReportEmptyLists();
            },
        };

        void ReportEmptyLists() => EmptyListReports.Update(reloader.Loaded, changedLists, problems);
    }

    private static IEnumerable<IPAddress> ListNodes(Reloader reloader)
    {
        var settings = (reloader.Incoming ?? reloader.Current).Services;
        var members = reloader.Members.Contacts.Select(member => IPAddress.TryParse(member.Host, out var address) ? address : null);
        var vips = settings.Vips.SelectMany(vip => vip.Addresses, (_, prefix) => prefix.Address);
        return members.OfType<IPAddress>().Append(settings.Node.Address).Union(vips).OrderBy(each => $"{each}", StringComparer.Ordinal);
    }

    private static void Report(IReadOnlyList<string> changed, bool isMember, NodeProblems problems)
    {
        var advice = isMember
            ? "To keep the change on all nodes, run haactors config fetch FILE, change the file, and run haactors reload."
            : "To keep the change, write it to the file and run haactors reload.";
        problems.Clear(ProblemKind.ChangedList, name => !changed.Contains(name));
        foreach (var name in changed)
            problems.Raise(ProblemKind.ChangedList, name, $"{name} was changed through the socket, until a reload or restart. {advice}");
    }
}
