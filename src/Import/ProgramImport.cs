using System.Collections.Immutable;

namespace HaActors.Import;

/// <summary>Converts imported commands. HaActors runs programs by absolute path and without a shell.</summary>
internal static class ProgramImport
{
    /// <summary>Joins words into a shell command that passes each of them unchanged.</summary>
    public static string ToShellCommand(params IEnumerable<string> words) => string.Join(' ', words.Select(word =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "/.:_-".Contains(c)) ? word : $"'{word.Replace("'", @"'\''")}'"));

    /// <summary>Returns the program and arguments that are equivalent to a command line.</summary>
    /// <param name="words">The command line from the file, split at spaces.</param>
    public static (string Command, ImmutableArray<string> Arguments) FromCommandLine(ImmutableArray<string> words)
    {
        var line = string.Join(' ', words);
        if (line.IndexOfAny(['|', '&', ';', '<', '>', '$', '`', '*', '?', '(', '"', '\'']) >= 0)
            return ("/bin/sh", ["-c", line]);
        return FromArguments(words);
    }

    /// <summary>
    /// Converts a command that the imported software also ran without a shell, so shell characters in the arguments have no special
    /// meaning. A missing program gives an empty command, which <see cref="ImportSanitizer"/> reports.
    /// </summary>
    public static (string Command, ImmutableArray<string> Arguments) FromArguments(ImmutableArray<string> words) => words switch
    {
        [] or ["", ..] => ("", []),
        [['/', ..] command, ..] => (command, words.RemoveAt(0)),
        _ => ("/usr/bin/env", words),
    };

    /// <summary>True if the command's program is a text file on this machine that does not name its interpreter.</summary>
    public static bool LacksInterpreter(string command)
    {
        try
        {
            return command.StartsWith('/') && ImportFile.Read(command.Split(' ')[0]) is not ['#', '!', ..];
        }
        catch (IOException)
        {
            return false;
        }
    }
}
