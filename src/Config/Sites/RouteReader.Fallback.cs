using HaActors.Config.Syntax;
using HaActors.Config.Traffic;

namespace HaActors.Config.Sites;

// A route inherits the fallback even if it has another root. It then omits one that it could not use, and so do the paths below it.
internal sealed partial class RouteReader
{
    private ConfigValue? FindFallback(Section defaults)
    {
        if (parent is null || block.Find("fallback") is not null)
            return section.Find("fallback");
        var inherited = parent.FindFallback(defaults);
        var outerLevels = FolderOwner.Levels.Skip(1);
        var isOfOtherRoot = Levels.Except(outerLevels).All(level => level.Block.Find("fallback") is null);
        return isOfOtherRoot && inherited is ConfigScalar { Text: var text } && ConflictsWithFallback(text, defaults)
            ? BlockBuilder.Derive(block, "")
            : inherited;
    }

    private bool ConflictsWithFallback(string fallback, Section defaults)
    {
        if (RunsPhp)
            return !PhpReader.Permits(SiteEntries.ItemsOf(FindScripts()).OfType<ConfigScalar>(), fallback);
        var listing = InheritBlock("backend", defaults)?.Find("listing") ?? section.Find("listing");
        var hasListings = Accepts("listing") && listing is ConfigScalar { Text: "on" or "true" or "yes" };
        return Target == "root" && (hasListings || fallback.Contains('?'));
    }
}
