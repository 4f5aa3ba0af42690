using HaActors.Net.Native;

namespace HaActors.Net.Files;

/// <summary>Lets a caller refuse a large file from its first lines, before <see cref="InputFile"/> reads all of it into memory.</summary>
public static class FilePreview
{
    /// <summary>Reads the lines from the disk one by one, like <see cref="InputFile.ReadLines"/>, until a test holds.</summary>
    /// <returns>False also if the file cannot be read. <see cref="InputFile"/> reports that.</returns>
    public static bool Any(string file, Func<FileLine, bool> test)
    {
        try
        {
            using var reader = new StreamReader(NonBlockingFile.OpenRead(file));
            if (reader.BaseStream is not { CanSeek: true, Length: > 0 and <= InputFile.MaxBytes })
                return false;
            for (var number = 1; reader.ReadLine()?.Trim() is { } text; number++)
            {
                if (text is [not '#', ..] && test(default(FileLine) with { Text = text, Number = number }))
                    return true;
            }

            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
