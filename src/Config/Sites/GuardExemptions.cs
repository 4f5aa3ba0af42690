using HaActors.Config.Syntax;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Finds the guards that an empty value lifts. Warns of those that still hold, and refuses a value that lifts none.</summary>
internal static class GuardExemptions
{
    /// <param name="patterns">In the order in which they are written.</param>
    public static void Resolve(List<RouteReader> patterns, ConfigReadContext reading)
    {
        foreach (var (position, pattern) in patterns.Index())
        {
            foreach (var (key, _) in RouteReader.GuardKeys.Where(guard => RouteReader.IsEmpty(pattern.Block.Find(guard.Key))))
                Resolve(pattern, key, patterns.Skip(position + 1), reading);
            if (pattern.Block.Find("forward-auth") is null && pattern.Block.Find("forward-auth-headers") is { } headers)
            {
                reading.Warnings.Add($"{headers.Path} changes only the login of the site or path around this pattern, "
                    + "not that of another matching entry. Repeat forward-auth in the pattern");
            }
        }
    }

    /// <summary>A template without entries leaves such a value, where a guard was meant.</summary>
    /// <param name="entries">The patterns in the order in which they are written, and then the paths.</param>
    public static void RefuseUseless(List<RouteReader> entries, ConfigReadContext reading)
    {
        foreach (var entry in entries.Where(entry => entry.Parent is not null))
        {
            foreach (var key in RouteReader.GuardKeys.Where(guard => guard.Key.Length == 1).Select(guard => guard.Key[0]))
            {
                // An optional variable has an error of its own.
                if (entry.Block.Find(key) is not { } value || IsGuard(value) || entry.Block.OptionalKeys.Contains(key))
                    continue;
                const string rule = "is empty, but no level around it has a value to lift, so it guards nothing. "
                    + "Give it a value. To leave the path as it is, delete the line";
                if (!Lifts(entry, key, entries))
                    reading.FailUndecided(value.Path, null, rule, value.Source);
            }
        }
    }

    private static bool Lifts(RouteReader entry, string key, List<RouteReader> entries)
    {
        if (IsGuard(entry.Parent!.FindEffective(key)))
            return true;
        var guarded = entries.Where(other => other.Parent is not null && IsGuard(other.Block.Find(key)));
        if (entry.Path.Pattern is null)
            return guarded.Any(other => CoversWithExtension(other.Path, entry.Path.Text));
        return guarded.Except(entries.TakeWhile(other => other != entry))
            .Any(other => other.Path.Pattern is not null && !entry.Path.IsApartFrom(other.Path));
    }

    private static bool CoversWithExtension(PathKey guard, string path)
    {
        if (Path.ChangeExtension(path, null) is var stem && stem == path)
            return false;
        var covers = guard.Pattern is null
            ? stem.Equals(guard.Text, StringComparison.OrdinalIgnoreCase)
            : SharedPattern.Get(guard.Pattern, PatternOptions.IgnoreCase).IsMatch(Patterns.PercentEncode(stem));
        return covers || (Path.GetExtension(path) is ".gz" or ".br" or ".zst" && CoversWithExtension(guard, stem));
    }

    private static void Resolve(RouteReader pattern, string[] key, IEnumerable<RouteReader> later, ConfigReadContext reading)
    {
        var empty = pattern.Block.Find(key)!;
        foreach (var other in later.Where(other => IsGuard(other.Block.Find(key))))
        {
            if (pattern.Path.LiesInside(other.Path))
                pattern.ExemptFrom.Add(other.Name);
            else if (!pattern.Path.IsApartFrom(other.Path))
                Warn(other, "Write that pattern first to confirm this, or exempt a pattern that lies inside it");
        }

        var path = pattern.Levels.Skip(1).FirstOrDefault(level => level.Block.Find(key) is not null);
        if (path is { Parent: not null } && IsGuard(path.Block.Find(key)))
            Warn(path, "A pattern never opens what a path guards; exempt a path without a star instead");

        void Warn(RouteReader guarded, string advice) => reading.Warnings.Add(
            $"{empty.Path} does not lift the guard of \"{guarded.Path.Text}\", which holds where both match. {advice}");
    }

    private static bool IsGuard(ConfigValue? value) => value is not null && !RouteReader.IsEmpty(value);
}
