using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds configured programs that this machine cannot run. This is not an error: the file may be for another machine, or the program may be
/// installed later.
/// </summary>
internal static class MissingPrograms
{
    private const UnixFileMode Execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns one message per program, with the first key that refers to it.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings) => FindWarnings(ConfiguredProgram.FindAll(settings));

    public static IEnumerable<string> FindWarnings(IEnumerable<ConfiguredProgram> programs) =>
        from named in programs.DistinctBy(named => named.Program)
        let fault = FindProblem(named.Program)
        where fault is not null
        select $"{named.Key} = {named.Program}: {fault}";

    private static string? FindProblem(string program)
    {
        if (!File.Exists(program))
            return "there is no such program on this machine";
        return (new FileInfo(program).UnixFileMode & Execute) == 0 ? "the file is not executable" : null;
    }
}
