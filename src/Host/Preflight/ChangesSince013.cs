using HaActors.Config;
using HaActors.Net.Common;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.14 that are no errors.</summary>
internal sealed class ChangesSince013(ConfigResult read) : ReleaseChanges(read)
{
    protected override Change[] ListChanges() =>
    [
        .. ListClosedFolders(),
    ];

    private IEnumerable<Change> ListClosedFolders() =>
        from each in Services.Backends.Any(backend => backend.Http.Php is not null) ? new FolderCheck(Services).Search() : []
        let folders = new HtaccessNotes(each.Folder, each.Found).FindNewlyClosed()
        where folders.Count > 0
        select new Change(
            [each.Folder.Subject],
            "more of .htaccess now applies, such as addresses, paths and turning PHP off. Review the files of these folders: "
                + PrintableText.From(FolderCheck.Join(folders, max: 100)));
}
