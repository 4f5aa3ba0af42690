using System.Collections;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Processes;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Upgrade;

/// <summary>The children that a program leaves to its successor, other than workers.</summary>
/// <param name="Guards">They clean up if the process dies before the successor has its own.</param>
/// <param name="Programs">The process ids of the checks and tracks that were running.</param>
public sealed record InheritedChildren(GuardProcess[] Guards, int[] Programs);

/// <summary>Replaces the program of this process, and passes a message and descriptors to the next one.</summary>
public static class ProgramSwitch
{
    // Holds the descriptor of the message.
    /// <summary>The environment variable that is set for a program that replaces another one.</summary>
    public const string Variable = "HAACTORS_HANDOFF";

    private const int MaxTrialOutput = 16 * 1024;

    /// <summary>Runs a program as a child, with the account, capabilities and environment that it would have as this process.</summary>
    /// <returns>Its exit status, and the beginning of its output and errors.</returns>
    /// <exception cref="LinuxException">The program cannot be started.</exception>
    /// <exception cref="OperationCanceledException">The program did not finish in time, and was killed.</exception>
    public static async Task<(int Status, string Output)> TryAsync(string[] command, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        using var child = ChildProcess.Start(command[0], command[1..], ListEnvironment());
        try
        {
            var output = new byte[MaxTrialOutput];
            using var stream = new NetworkStream(child.Output);
            var length = await stream.ReadAtLeastAsync(output, output.Length, false, deadline.Token).ConfigureAwait(false);
            await stream.CopyToAsync(Stream.Null, deadline.Token).ConfigureAwait(false);
            return (await child.Completion.WaitAsync(deadline.Token).ConfigureAwait(false), Encoding.UTF8.GetString(output, 0, length));
        }
        finally
        {
            child.SignalGroup(ChildProcess.SigKill);
        }
    }

    /// <summary>Executes a program in place of this one. Returns only if it is cancelled.</summary>
    /// <param name="descriptors">They stay open, as do those of the crash guards. Negative values are ignored.</param>
    /// <param name="createMessage">Returns what the next program gets from <see cref="Receive"/>.</param>
    /// <param name="isCancelled">Called at the last moment.</param>
    /// <exception cref="LinuxException">The program cannot be executed.</exception>
    /// <exception cref="IOException">The message cannot be stored.</exception>
    public static void Execute(
        string[] command, IEnumerable<int> descriptors, Func<InheritedChildren, byte[]> createMessage, Func<bool> isCancelled)
    {
        using var message = ProcessImage.CreateMemoryFile("haactors-handoff");
        var messageFd = (int)message.DangerousGetHandle();
        DeleteDiagnosticSocket();
        NftLibrary.WhileIdle(() => ChildProcess.WhileNoneStarts(children =>
        {
            GuardProcess[] guards = [.. CrashGuard.All];
            HashSet<int> kept = [messageFd, .. descriptors.Where(fd => fd >= 0), .. guards.Select(guard => guard.Descriptor)];
            var programs = children.Where(child => !IsKept(child.Output.SafeHandle, kept)).Select(child => child.Id);
            RandomAccess.Write(message, createMessage(new InheritedChildren(guards, [.. programs])), 0);
            ProcessImage.Replace(command, [.. ListEnvironment(), $"{Variable}={messageFd}"], kept, isCancelled);
        }));
    }

    /// <summary>Returns the message of the previous program, once. Null at a normal start.</summary>
    public static byte[]? Receive()
    {
        if (!int.TryParse(Environment.GetEnvironmentVariable(Variable), CultureInfo.InvariantCulture, out var fd))
            return null;
        Environment.SetEnvironmentVariable(Variable, null);
        using var file = new SafeFileHandle(fd, ownsHandle: true);
        var message = new byte[RandomAccess.GetLength(file)];
        RandomAccess.Read(file, message, 0);
        return message;
    }

    /// <summary>Ends the checks and tracks of the previous program in the background, because nothing would time them out.</summary>
    public static void EndPrograms(InheritedChildren children)
    {
        foreach (var id in children.Programs)
            new Thread(() => ChildProcess.KillInherited(id)) { IsBackground = true }.Start();
    }

    /// <summary>Closes inherited descriptors. Negative values are ignored.</summary>
    public static void Close(IEnumerable<int> descriptors) => FileDescriptor.CloseAll(descriptors.Where(fd => fd >= 0));

    /// <inheritdoc cref="ProcessImage.UnblockSignals"/>
    public static void UnblockSignals() => ProcessImage.UnblockSignals();

    /// <summary>The next runtime needs the same path, which consists of the process id and the start time in proc_pid_stat(5).</summary>
    private static void DeleteDiagnosticSocket()
    {
        var status = File.ReadAllText("/proc/self/stat");
        var startTime = status[(status.LastIndexOf(')') + 2)..].Split(' ')[19];
        var path = Path.Combine(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-{startTime}-socket");
        if (File.Exists(path))
            File.Delete(path);
    }

    private static bool IsKept(SafeSocketHandle output, HashSet<int> kept) =>
        !output.IsClosed && kept.Contains((int)output.DangerousGetHandle());

    private static IEnumerable<string> ListEnvironment() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => $"{variable.Key}={variable.Value}");
}
