using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>The memory that malloc(3) manages for the runtime and for libraries.</summary>
public static unsafe class NativeHeap
{
    /// <summary>
    /// Returns free pages to the system with malloc_trim(3), which musl lacks. Thread-safe; concurrent malloc calls block meanwhile.
    /// </summary>
    public static void Trim()
    {
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var trim))
            _ = ((delegate* unmanaged<nuint, int>)trim)(0);
    }
}
