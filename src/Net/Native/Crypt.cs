using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace HaActors.Net.Native;

/// <summary>Password hashing by the system's libcrypt (crypt(3)).</summary>
internal static unsafe partial class Crypt
{
    private const string Library = "libcrypt.so.1";

    // sizeof(struct crypt_data) is 32,768 in libxcrypt and 131,232 in glibc's former libcrypt.
    private const int DataSize = 132 * 1024;

    public static bool IsInstalled => SystemLibraries.Load(Library) != 0;

    /// <summary>Hashes a password, which is slow by design. Returns null if the password or the method is not supported.</summary>
    /// <param name="setting">The method, cost and salt. A complete hash starts with them.</param>
    public static string? Hash(ReadOnlySpan<byte> password, string setting)
    {
        // The library would ignore everything after a zero byte.
        if (password.Contains((byte)0))
            return null;
        byte[] terminated = [.. password, 0];
        var data = NativeMemory.AllocZeroed(DataSize);
        try
        {
            fixed (byte* phrase = terminated)
                return Marshal.PtrToStringUTF8(crypt_r(phrase, setting, data)) is [not '*', ..] hash ? hash : null;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(terminated);
            NativeMemory.Free(data);
        }
    }

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint crypt_r(byte* phrase, string setting, void* data);
}
