using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>A link that leads out of a static folder and its <see cref="StaticFolder.LinkTargets"/>.</summary>
/// <param name="Target">The folder that link-targets would have to list.</param>
internal sealed record OutsideLink(string Path, string Target)
{
    /// <summary>Returns the link through which a walk has left the root.</summary>
    /// <param name="reached">The entry outside.</param>
    public static OutsideLink Find(PathWalk walk, PathEntry root, PathEntry reached)
    {
        var folder = reached.Status.IsFolder ? reached : reached.Parent!;
        if (walk.Links.FindLast(each => each.Parent!.IsWithin(root)) is not { } link)
            return new OutsideLink(reached.Path, folder.Path);
        var target = walk.Find(link.Parent, link.Name);
        return new OutsideLink(link.Path, target is not null && folder.IsWithin(target) ? target.Path : folder.Path);
    }

    /// <summary>Returns the setting that allows these links too.</summary>
    public static string ToSetting(StaticFolder folder, IEnumerable<OutsideLink> links)
    {
        var listed = folder.LinkTargets.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var all = listed.Union(links.Select(link => link.Target)).ToList();
        var outermost = all.Where(path => !all.Exists(other => path.StartsWith($"{other}/", StringComparison.Ordinal)));
        return $"link-targets = [{string.Join(", ", outermost.Select(path => $"\"{path}\""))}]";
    }
}
