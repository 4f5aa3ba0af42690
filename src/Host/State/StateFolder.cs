namespace HaActors.Host.State;

/// <summary>The folder for state that outlives the process. systemd provides it (<c>StateDirectory=</c>).</summary>
internal static class StateFolder
{
    public const string Variable = "STATE_DIRECTORY";

    /// <summary>Null if the node has no state folder.</summary>
    public static string? PathOf(string file) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } folders ? Path.Combine(folders.Split(':')[0], file) : null;
}
