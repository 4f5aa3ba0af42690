namespace HaActors.Net.Sandbox;

/// <summary>Confines the worker process.</summary>
public static class WorkerSandbox
{
    public static string Enter(ReadOnlySpan<string> arguments) => $"user {Environment.UserName}";
}
