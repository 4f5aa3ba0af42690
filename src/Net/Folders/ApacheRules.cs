namespace HaActors.Net.Folders;

/// <summary>Reads as much of an .htaccess file as is needed to recognize a private folder.</summary>
internal static class ApacheRules
{
    /// <summary>True if the file denies all requests, in the syntax of Apache 2.2 or 2.4, and admits nobody again.</summary>
    public static bool DenyEveryone(string text)
    {
        var denies = false;
        var depth = 0;      // of the sections that select some files or requests
        foreach (var line in text.ToLowerInvariant().Split('\n'))
        {
            switch (line.Replace(">", " ").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            {
                case ["<files" or "<filesmatch", "*" or "\"*\"" or ".*" or "\".*\""]:
                    break;
                case ["<files" or "<filesmatch" or "<limit" or "<limitexcept" or "<if", ..]:
                    depth++;
                    break;
                case ["</files" or "</filesmatch" or "</limit" or "</limitexcept" or "</if", ..]:
                    depth = Math.Max(depth - 1, 0);
                    break;
                case ["require", "all", "denied"] or ["deny", "from", "all"]:
                    denies |= depth == 0;
                    break;
                case ["require", "all", "granted"] or ["allow", "from", "all"] when depth == 0:
                    return false;
            }
        }

        return denies;
    }
}
