using HaActors.Net.Files;

namespace HaActors.Proxy.Matching;

/// <summary>Reads value lists for conditions, and map files. Each line is one entry; empty lines and comments are skipped.</summary>
public static class ListFile
{
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static List<FileLine> Read(string file, int maxBytes = InputFile.MaxBytes)
    {
        try
        {
            return ListSource.Of(file).ReadLines(maxBytes);
        }
        catch (InputFileException error)
        {
            throw new FormatException($"{file}: must be a readable file: {error.Reason}", error);
        }
    }
}
