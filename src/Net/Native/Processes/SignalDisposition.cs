using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>Changes how this process reacts to a signal.</summary>
public static unsafe partial class SignalDisposition
{
    /// <summary>The numbers of SIGHUP, SIGINT, SIGUSR1 and SIGTERM.</summary>
    public const int Hangup = 1, Interrupt = 2, User1 = 10, Terminate = 15;

    private const nint DefaultAction = 0;
    private const nint IgnoreAction = 1;

    // Larger than struct sigaction, whose first field is the handler.
    private const int ActionWords = 32;

    /// <summary>Restores the default action of a signal that is ignored. An installed handler stays in place.</summary>
    public static void StopIgnoring(int number)
    {
        var current = stackalloc nint[ActionWords];
        if (sigaction(number, null, current) == 0 && current[0] == IgnoreAction)
            _ = signal(number, DefaultAction);
    }

    public static void Ignore(params ReadOnlySpan<int> numbers)
    {
        foreach (var number in numbers)
            _ = signal(number, IgnoreAction);
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int sigaction(int number, nint* action, nint* previous);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint signal(int number, nint handler);
}
