namespace HaActors.Host.State;

/// <summary>Keeps unreadable state files as NAME.rejected, NAME.rejected.2 and so on.</summary>
internal static class RejectedFiles
{
    public static void SetAside(string path)
    {
        var target = $"{path}.rejected";
        for (var number = 2; Path.Exists(target); number++)
            target = $"{path}.rejected.{number}";
        File.Move(path, target);
    }

    /// <summary>The files that were set aside for the given path.</summary>
    public static string[] List(string path)
    {
        try
        {
            var folder = Path.GetDirectoryName(Path.GetFullPath(path));
            return Directory.Exists(folder) ? Directory.GetFiles(folder, $"{Path.GetFileName(path)}.rejected*") : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
