using HaActors.Config.Values;
using HaActors.Net.Health.Programs;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds programs that run as root unnecessarily, or that run as root and can be replaced by a non-root user (keepalived
/// enable_script_security).
/// </summary>
internal static class RootPrograms
{
    /// <summary>Returns one message per finding.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings)
    {
        var programs = ConfiguredProgram.FindAll(settings).ToArray();
        if (ScriptUser.IsRootByDefault && programs.FirstOrDefault(program => program.User.Length == 0) is { } open)
        {
            yield return $"{open.Key} and all other programs without {ScriptUserReader.Key} run as root, because the account "
                + $"{ScriptUser.Default} is missing or the node cannot switch to it; create it, or set ha.node.{ScriptUserReader.Key} = "
                + "root if that is intended";
        }

        foreach (var program in programs.Where(program => ScriptUser.IsRoot(program.User)).DistinctBy(program => program.Program))
        {
            if (FilePermissions.FindWritableByNonRoot(program.Program) is { } weakness)
                yield return $"{program.Key} = {program.Program}: runs as root, but other users can modify {weakness}";
        }
    }
}
