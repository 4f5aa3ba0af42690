using System.Text;

namespace HaActors.PbmProtocol.Client;

/// <summary>Replaces the file name <c>-</c> in a <c>config</c> command with the text from standard input.</summary>
public static class PipedConfiguration
{
    // The node's limit for a configuration.
    private const int MaxLength = 4 * 1024 * 1024;

    /// <summary>Returns the arguments with the text in place of the file name.</summary>
    /// <param name="arguments">Alternating switches and values.</param>
    /// <exception cref="FormatException">The input is empty or too long.</exception>
    public static IReadOnlyList<string> Insert(string command, IReadOnlyList<string> arguments, TextReader input)
    {
        List<string> result = [];
        foreach (var pair in arguments.Chunk(2))
        {
            if (command is "apply" or "diff" && pair is ["-file", "-"])
                result.AddRange("-content", Read(input));
            else if (command is "reload" && pair is ["-draft", "-"])
                result.AddRange("-draft", "/dev/stdin", "-draft-content", Convert.ToBase64String(Encoding.UTF8.GetBytes(Read(input))));
            else
                result.AddRange(pair);
        }

        return result;
    }

    /// <summary>Reads the whole text.</summary>
    /// <exception cref="FormatException">The input is empty or too long.</exception>
    public static string Read(TextReader input)
    {
        var buffer = new char[MaxLength + 1];
        var text = new string(buffer, 0, input.ReadBlock(buffer, 0, buffer.Length));
        if (text.Length > MaxLength)
            throw new FormatException($"standard input: the configuration is longer than {MaxLength} characters");
        // An empty text usually means that the program before the pipe has failed.
        if (string.IsNullOrWhiteSpace(text))
            throw new FormatException("standard input: must hold a configuration, but is empty");
        return text;
    }
}
