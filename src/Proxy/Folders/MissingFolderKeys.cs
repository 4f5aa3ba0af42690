using System.Text;
using HaActors.Net.Folders;

namespace HaActors.Proxy.Folders;

/// <summary>
/// All paths below a missing folder have the same result: the fallback, or no file. The <see cref="FileCache"/> stores it once, under the
/// folder's key. That is the key of any such path, cut after the folder's slash, with a mark in its first byte.
/// </summary>
internal static class MissingFolderKeys
{
    // Differs from the bits of FileCodings.
    private const byte Mark = 0x01;

    // Bounds the work for one request. A much longer path is too long for the broker, and gets no fallback.
    private const int MaxKeyLength = 1024;

    /// <summary>Returns the stored result of a folder above a path, and changes the key to that folder's. May have expired.</summary>
    /// <param name="key">See <see cref="ServedFolder.WriteKey"/>. Stays as it is if no folder has a result.</param>
    public static StaticFile? Find(FileCache cache, ref Span<byte> key)
    {
        var end = SkipRoot(key);
        key[0] |= Mark;
        for (var depth = 1; depth <= FileLookup.MaxMissingDepth && TrySkipFolder(key, ref end); depth++)
        {
            if (cache.Find(key[..end]) is { } file)
            {
                key = key[..end];
                return file;
            }
        }

        key[0] &= byte.MaxValue ^ Mark;
        return null;
    }

    /// <summary>Returns the key under which to store a result. Null if a folder's key has begun the lookup, but no longer fits.</summary>
    /// <param name="key">The key with which the lookup began. Is returned if it fits.</param>
    /// <param name="missingDepth">See <see cref="FoundFile.MissingDepth"/>.</param>
    public static byte[]? Select(byte[] key, int missingDepth)
    {
        var isFolderKey = (key[0] & Mark) != 0;
        var end = SkipRoot(key);
        var depth = 0;
        while (depth < missingDepth && TrySkipFolder(key, ref end))
            depth++;
        if (depth == 0 || depth < missingDepth)
            return isFolderKey ? null : key;
        if (isFolderKey && end == key.Length)
            return key;
        var folderKey = key[..end];
        folderKey[0] |= Mark;
        return folderKey;
    }

    /// <summary>Returns the position after the path's first slash, or the key's end if the path cannot share a result.</summary>
    private static int SkipRoot(ReadOnlySpan<byte> key)
    {
        var start = key[1..].IndexOf((byte)' ') + 2;
        return key.Length <= MaxKeyLength && key[start..] is [(byte)'/', ..] ? start + 1 : key.Length;
    }

    /// <summary>Returns false at the last name, and at a name that <see cref="FileLookup.ForPath"/> leaves out of the depth.</summary>
    private static bool TrySkipFolder(ReadOnlySpan<byte> key, ref int end)
    {
        var length = key[end..].IndexOf((byte)'/');
        if (length <= 0)
            return false;
        var name = key.Slice(end, length);
        if (name is [(byte)'.'] || Ascii.EqualsIgnoreCase(name, "%2e"u8))
            return false;
        end += length + 1;
        return true;
    }
}
