using System.Collections;
using System.Collections.Immutable;
using HaActors.Net.Native;
using HaActors.Net.Folders;
using HaActors.Net.Native.Processes;
using HaActors.Net.Native.Sandbox;

namespace HaActors.Proxy.Sandbox;

/// <summary>
/// The node's half of the worker's sandbox; <see cref="WorkerSandbox"/> is the other. Landlock, capabilities and no_new_privs belong to a
/// thread, and the runtime starts threads before Main. The worker therefore inherits them from a thread of the node that then ends.
/// </summary>
internal static class WorkerLauncher
{
    // Settings of the runtime and the libraries. Other variables may hold secrets for the configuration.
    private static readonly string[] PassedPrefixes = ["DOTNET_", "COMPlus_", "SSL_CERT_", "OPENSSL_", "MALLOC_"];
    private static readonly string[] PassedNames = ["TZ", "TZDIR", "LD_LIBRARY_PATH", "GLIBC_TUNABLES"];

    // The diagnostics socket would let the worker's account load code into it. A startup hook would not be readable.
    private static readonly Dictionary<string, string> FixedVariables = new()
    {
        ["DOTNET_EnableDiagnostics"] = "0",
        ["DOTNET_STARTUP_HOOKS"] = "",
    };

    // The node's settings delay the optimizing compiler until no new method has been called for a while, which a worker under load may
    // not reach for a long time. These compile a method after 200 calls. The numbers are hexadecimal, and an operator may override them.
    // Dynamic PGO is off in the node, which has far more code to instrument.
    private static readonly Dictionary<string, string> DefaultVariables = new()
    {
        ["DOTNET_TC_CallCountingDelayMs"] = "0",
        ["DOTNET_TC_CallCountThreshold"] = "C8",
        ["DOTNET_TieredPGO"] = "1",
        // 4 MB. The default is the size of the processor's cache, all of which stays resident once it has been used.
        ["DOTNET_GCgen0size"] = "400000",
        // Lifts the node's limit.
        ["DOTNET_GCgen0MaxBudget"] = "0",
    };

    // The standby broker should take little memory, and runs no code that is worth optimizing again.
    private static readonly Dictionary<string, string> BrokerVariables = new()
    {
        ["DOTNET_gcConcurrent"] = "0",
        ["DOTNET_GCgen0size"] = "100000",
        ["DOTNET_GCgen0MaxBudget"] = "100000",
        ["DOTNET_TieredCompilation"] = "0",
        [TemporaryFile.FolderVariable] = Environment.GetEnvironmentVariable(TemporaryFile.FolderVariable) ?? "",
    };

    /// <param name="command">The program and its leading arguments.</param>
    /// <param name="control">Becomes descriptor 3.</param>
    /// <param name="needsTransparentSockets">Whether a backend has source-client.</param>
    /// <exception cref="LinuxException">The worker cannot be started.</exception>
    public static ChildProcess Start(ImmutableArray<string> command, int control, bool needsTransparentSockets) =>
        Start(command, control, Confinement.Choose(needsTransparentSockets));

    internal static ChildProcess Start(ImmutableArray<string> command, int control, Confinement confinement)
    {
        // Landlock alone would not do: a runtime thread that the restricted thread happens to start is inside the same restriction.
        if (confinement.Account is null)
            Credentials.HideMemory();
        using var landlock = confinement.LandlockVersion > 0 ? new Landlock() : null;
        if (landlock is not null)
        {
            foreach (var path in ReadablePaths.List(command))
                landlock.AllowReading(path);
        }

        // A worker that changes its user first loads the program as root.
        var temporary = Capabilities.Effective & (Confinement.ChangeUser | Confinement.ReadAnyFile);
        var isRoot = Credentials.IsRoot;
        return ChildProcess.Start(
            command[0], [.. command.Skip(1), .. confinement.ToArguments()], ListEnvironment(DefaultVariables), connectInput: true, control,
            Restrict);

        void Restrict()
        {
            Credentials.ForbidNewPrivileges();
            landlock?.RestrictCurrentThread();
            if (confinement.Account is not null)
                Credentials.LimitCapabilities(confinement.KeptCapabilities | temporary);
            else if (isRoot)
                Credentials.LimitCapabilities(confinement.KeptCapabilities);
            else
                Credentials.LimitToAmbientCapabilities(confinement.KeptCapabilities);
        }
    }

    /// <summary>Starts the standby broker, with only the capabilities that opening files and sockets needs.</summary>
    /// <param name="control">Becomes descriptor 3.</param>
    /// <exception cref="LinuxException">The process cannot be started.</exception>
    public static ChildProcess StartBroker(ImmutableArray<string> command, int control)
    {
        var available = Capabilities.Effective;
        var isRoot = Credentials.IsRoot;
        return ChildProcess.Start(command[0], command.Skip(1), ListEnvironment(BrokerVariables), connectInput: true, control, Restrict);

        void Restrict()
        {
            Credentials.ForbidNewPrivileges();
            if (isRoot)
                Credentials.LimitCapabilities(available & (Confinement.ChangeUser | Confinement.ReadAnyFile));
            else
                Credentials.LimitToAmbientCapabilities(available & Confinement.ReadAnyFile);
        }
    }

    private static List<string> ListEnvironment(Dictionary<string, string> defaults)
    {
        var variables = new Dictionary<string, string>(FixedVariables);
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            var name = (string)variable.Key;
            if (PassedNames.Contains(name) || PassedPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
                variables.TryAdd(name, $"{variable.Value}");
        }

        foreach (var (name, value) in defaults)
            variables.TryAdd(name, value);
        return [.. variables.Select(variable => $"{variable.Key}={variable.Value}")];
    }
}
