using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>The memory that malloc(3) manages for the runtime and for libraries.</summary>
public static unsafe class NativeHeap
{
    /// <summary>Gives its free pages back to the system, malloc_trim(3), which musl lacks. Any thread; others that call malloc meanwhile wait.</summary>
    public static void Trim()
    {
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var trim))
            _ = ((delegate* unmanaged<nuint, int>)trim)(0);
    }
}
