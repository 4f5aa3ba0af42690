using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Quic;

/// <summary>The libraries that HTTP/3 needs. They are loaded on first use.</summary>
public static unsafe class QuicLibraries
{
    /// <summary>Loads the libraries. Returns null, or which of them cannot be used and what to install.</summary>
    public static string? FindProblem()
    {
        string?[] problems =
        [
            FindProblem(Ngtcp2.Library, "ngtcp2_version", new Version(1, 11), "libngtcp2-16"),
            FindProblem(Nghttp3.Library, "nghttp3_version", new Version(1, 8), "libnghttp3-9"),
        ];
        var text = string.Join("; ", problems.OfType<string>());
        return text.Length == 0 ? null : $"{text} (on Debian 12, from bookworm-backports; for other systems, see docs/web/http3.md)";
    }

    internal static string? FindProblem(string library, string versionFunction, Version oldest, string package)
    {
        if (!NativeLibrary.TryLoad(library, out var handle) || !NativeLibrary.TryGetExport(handle, versionFunction, out var function))
            return $"{library} is missing: install the package {package}";
        var isRecent = ((delegate* unmanaged<int, nint>)function)((oldest.Major << 16) | (oldest.Minor << 8)) != 0;
        return isRecent ? null : $"{library} is older than {oldest}: upgrade the package {package}";
    }
}
