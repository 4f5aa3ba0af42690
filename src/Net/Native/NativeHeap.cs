using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>The memory that malloc(3) manages for the runtime and for libraries.</summary>
public static partial class NativeHeap
{
    /// <summary>Gives its free pages back to the system, malloc_trim(3). Any thread; others that call malloc meanwhile wait.</summary>
    public static void Trim() => _ = malloc_trim(0);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int malloc_trim(nuint keep);
}
