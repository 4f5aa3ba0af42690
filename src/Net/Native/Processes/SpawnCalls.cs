using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>The posix_spawn(3) calls that <see cref="ChildProcess"/> needs.</summary>
internal static unsafe partial class SpawnCalls
{
    // posix_spawn.h of glibc: the structures have 80 and 336 bytes on 64-bit machines; musl's are not larger.
    private const int MaxStructSize = 512;

    private const short SetSignalMask = 0x08;       // POSIX_SPAWN_SETSIGMASK
    private const short SetSignalDefaults = 0x04;   // POSIX_SPAWN_SETSIGDEF
    private const short SetSession = 0x80;          // POSIX_SPAWN_SETSID
    private const int SignalSetSize = 128;          // sigset_t
    private const int ReadOnly = 0;                 // O_RDONLY
    private const string CloseFrom = "posix_spawn_file_actions_addclosefrom_np";

    /// <summary>Closes all descriptors from a given number upwards in the child. Null before glibc 2.34 and on musl.</summary>
    private static readonly delegate* unmanaged<byte*, int, int> AddCloseFrom =
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), CloseFrom, out var function)
            ? (delegate* unmanaged<byte*, int, int>)function
            : null;

    /// <summary>
    /// Creates a stream pair: our end, which no program inherits, and the program's descriptor, which the caller must close.
    /// </summary>
    public static (Socket Ours, int Theirs) OutputPair()
    {
        var (ours, theirs) = UnixSockets.CreatePair(UnixSocketType.Stream);
        return (new Socket(new SafeSocketHandle(ours, ownsHandle: true)), theirs);
    }

    /// <summary>Starts a program that inherits its three standard streams and at most one other descriptor.</summary>
    /// <param name="stream">Receives its output and errors.</param>
    /// <param name="isInput">Whether the stream is also its input. Otherwise its input is empty.</param>
    /// <param name="inherited">A descriptor to pass as number 3; negative for none.</param>
    /// <param name="restrict">Gives up privileges of a temporary thread, which then starts the program.</param>
    /// <returns>The process id.</returns>
    /// <exception cref="LinuxException">The program cannot be started.</exception>
    public static int Spawn(
        string program, string[] arguments, string[] environment, int stream, bool isInput, int inherited, Action? restrict = null)
    {
        var actions = stackalloc byte[MaxStructSize];
        var attributes = stackalloc byte[MaxStructSize];
        var signals = stackalloc byte[SignalSetSize];
        Check(posix_spawn_file_actions_init(actions), "posix_spawn_file_actions_init");
        Check(posix_spawnattr_init(attributes), "posix_spawnattr_init");
        var argumentTexts = ToNativeStrings(arguments);
        var environmentTexts = ToNativeStrings(environment);
        try
        {
            if (isInput)
                Check(posix_spawn_file_actions_adddup2(actions, stream, 0), "posix_spawn_file_actions_adddup2");
            else
                Check(posix_spawn_file_actions_addopen(actions, 0, "/dev/null", ReadOnly, 0), "posix_spawn_file_actions_addopen");
            Check(posix_spawn_file_actions_adddup2(actions, stream, 1), "posix_spawn_file_actions_adddup2");
            Check(posix_spawn_file_actions_adddup2(actions, stream, 2), "posix_spawn_file_actions_adddup2");
            if (inherited >= 0)
                Check(posix_spawn_file_actions_adddup2(actions, inherited, 3), "posix_spawn_file_actions_adddup2");
            CloseOthers(actions, first: inherited >= 0 ? 4 : 3);

            // The runtime ignores SIGPIPE and may block signals on this thread. The program must inherit neither the ignored SIGPIPE nor
            // the blocked signals.
            new Span<byte>(signals, SignalSetSize).Clear();
            Check(posix_spawnattr_setsigmask(attributes, signals), "posix_spawnattr_setsigmask");
            new Span<byte>(signals, 8).Fill(0xff);
            Check(posix_spawnattr_setsigdefault(attributes, signals), "posix_spawnattr_setsigdefault");
            Check(posix_spawnattr_setflags(attributes, SetSignalMask | SetSignalDefaults | SetSession), "posix_spawnattr_setflags");

            return restrict is null ? Start() : StartRestricted(restrict, Start);
        }
        finally
        {
            Free(argumentTexts);
            Free(environmentTexts);
            posix_spawnattr_destroy(attributes);
            posix_spawn_file_actions_destroy(actions);
        }

        int Start()
        {
            int id;
            Check(posix_spawn(&id, program, actions, attributes, argumentTexts, environmentTexts), program);
            return id;
        }
    }

    /// <summary>The thread must not use tasks or timers: a pool thread that it caused to start would inherit its restrictions.</summary>
    private static int StartRestricted(Action restrict, Func<int> start)
    {
        var id = 0;
        LinuxException? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                restrict();
                id = start();
            }
            catch (LinuxException error)
            {
                failure = error;
            }
        });
        thread.Start();
        thread.Join();
        return failure is null ? id : throw failure;
    }

    /// <summary>Closes all other descriptors, because libraries open some without O_CLOEXEC, such as libpcap's raw socket.</summary>
    private static void CloseOthers(byte* actions, int first)
    {
        if (AddCloseFrom is not null)
        {
            Check(AddCloseFrom(actions, first), CloseFrom);
            return;
        }

        foreach (var open in Directory.EnumerateFiles("/proc/self/fd"))
        {
            if (int.Parse(Path.GetFileName(open), CultureInfo.InvariantCulture) is > 2 and var descriptor)
                FileDescriptor.SetCloseOnExec(descriptor);
        }
    }

    /// <summary>Throws on an error. The posix_spawn functions return the error number instead of setting errno.</summary>
    private static void Check(int error, string operation)
    {
        if (error != 0)
            throw new LinuxException(operation, error);
    }

    /// <summary>Builds a null-terminated string array for execve(2).</summary>
    public static nint* ToNativeStrings(string[] texts)
    {
        var array = (nint*)NativeMemory.AllocZeroed((nuint)texts.Length + 1, (nuint)sizeof(nint));
        for (var i = 0; i < texts.Length; i++)
            array[i] = Marshal.StringToCoTaskMemUTF8(texts[i]);
        return array;
    }

    public static void Free(nint* texts)
    {
        for (var each = texts; *each != 0; each++)
            Marshal.FreeCoTaskMem(*each);
        NativeMemory.Free(texts);
    }

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int posix_spawn(int* id, string path, byte* actions, byte* attributes, nint* arguments, nint* environment);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawn_file_actions_init(byte* actions);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int posix_spawn_file_actions_addopen(byte* actions, int fd, string path, int flags, uint mode);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawn_file_actions_adddup2(byte* actions, int from, int to);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawnattr_init(byte* attributes);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawnattr_destroy(byte* attributes);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawnattr_setflags(byte* attributes, short flags);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawnattr_setsigmask(byte* attributes, byte* signals);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int posix_spawnattr_setsigdefault(byte* attributes, byte* signals);
}
