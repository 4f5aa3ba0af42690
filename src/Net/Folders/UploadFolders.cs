namespace HaActors.Net.Folders;

/// <summary>Recognizes the files below a folder named uploads, which visitors may have written.</summary>
public static class UploadFolders
{
    /// <summary>True if one of the names of a path is that of such a folder.</summary>
    public static bool AreNamedIn(ReadOnlySpan<char> path)
    {
        foreach (var name in path.Split('/'))
        {
            if (path[name].Equals("uploads", StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    /// <summary>True if an entry really lies in one, whatever links have led to it. The root and its parents do not count.</summary>
    internal static bool Contain(PathEntry root, PathEntry entry)
    {
        for (var at = entry; at is not null; at = at.Parent)
        {
            if (AreNamedIn(at.Name) && !root.IsWithin(at))
                return true;
        }

        return false;
    }
}
