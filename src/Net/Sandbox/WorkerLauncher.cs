using System.Collections.Immutable;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Sandbox;

/// <summary>Starts the worker process.</summary>
internal static class WorkerLauncher
{
    public static ChildProcess Start(ImmutableArray<string> command, int control, bool needsTransparentSockets)
    {
        var variables = Environment.GetEnvironmentVariables();
        var environment = variables.Keys.Cast<string>().Where(IsPassed).Select(name => $"{name}={variables[name]}");
        return ChildProcess.Start(command[0], command[1..], environment, connectInput: true, control);

        static bool IsPassed(string name) => name is "TZ" || name.Split('_')[0] is "DOTNET" or "SSL" or "OPENSSL";
    }
}
