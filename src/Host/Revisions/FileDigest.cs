using System.Security.Cryptography;
using HaActors.Net.Native;

namespace HaActors.Host.Revisions;

/// <summary>Computes <see cref="ConfigBundle.IdOf"/> for a file of this machine, without holding it in memory.</summary>
internal static class FileDigest
{
    /// <summary>Empty if the file is missing or unreadable.</summary>
    public static string Of(string path)
    {
        try
        {
            if (!File.Exists(path))
                return "";
            using var stream = NonBlockingFile.OpenRead(path);
            if (!stream.CanSeek)
                return "";
            // A device has no length, and may have no end.
            return Convert.ToHexStringLower(SHA256.HashData(stream.Length == 0 ? Stream.Null : stream));
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return "";
        }
    }
}
