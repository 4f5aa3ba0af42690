namespace HaActors.Net.Native.Processes;

/// <summary>Reads the text files of /proc and /sys, which a container may hide.</summary>
internal static class KernelFile
{
    /// <summary>Returns empty text if the file cannot be read.</summary>
    public static string Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Returns the number that follows a label at the start of a line; null if it is missing or a word such as "max".</summary>
    public static long? FindNumber(string text, string label = "")
    {
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(label, StringComparison.Ordinal))
                continue;
            var rest = line[label.Length..].TrimStart();
            return long.TryParse(rest.IndexOf(' ') is >= 0 and var end ? rest[..end] : rest, out var number) ? number : null;
        }

        return null;
    }
}
