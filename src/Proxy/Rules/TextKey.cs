using HaActors.Net.Common;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>The key of a limit, tracked rate or stick table that is a text with variables. Reading it allocates nothing.</summary>
/// <param name="text">The template, optionally after <see cref="RawPrefix"/>.</param>
public sealed class TextKey(string text)
{
    /// <summary>The keys that one request may have in a limit or a tracked rate.</summary>
    public const int MaxCount = 8;

    /// <summary>Marks a key whose values are used as they were sent.</summary>
    public const string RawPrefix = "raw ";

    /// <summary>Completes "because …" for a request that <see cref="TryReadAll"/> refuses.</summary>
    internal const string Excess = "it repeats the value of a counted key too often, or the key is too long";

    private readonly bool _isRaw = text.StartsWith(RawPrefix, StringComparison.Ordinal);

    public TextFormat Format { get; } = TextFormat.Parse(TemplateOf(text));

    /// <summary>Removes <see cref="RawPrefix"/>.</summary>
    public static string TemplateOf(string text) => text.StartsWith(RawPrefix, StringComparison.Ordinal) ? text[RawPrefix.Length..] : text;

    /// <summary>Reads the distinct keys. Returns false if the request must be refused, because they cannot all be counted.</summary>
    /// <param name="keys">Has room for <see cref="MaxCount"/>.</param>
    internal bool TryReadAll(scoped in MessageView message, scoped Span<KeyHash> keys, out int count)
    {
        count = 0;
        var combinations = Format.CountKeys(message, _isRaw, MaxCount);
        if (combinations > MaxCount)
            return false;
        for (var i = 0; i < combinations; i++)
        {
            var writer = new HeadWriter(BufferOf(message));
            var exists = Format.TryWriteKey(ref writer, message, _isRaw, i);
            if (writer.Overflowed)
                return false;
            if (!exists)
                continue;
            var key = KeyHash.Of(writer.Written);
            if (!keys[..count].Contains(key))
                keys[count++] = key;
        }

        return true;
    }

    /// <summary>Reads the first key. Returns null if it is missing or empty.</summary>
    internal KeyHash? ReadFirst(scoped in MessageView message)
    {
        var writer = new HeadWriter(BufferOf(message));
        var exists = Format.CountKeys(message, _isRaw, MaxCount) > 0 && Format.TryWriteKey(ref writer, message, _isRaw, 0);
        return exists && writer is { Overflowed: false, Length: > 0 } ? KeyHash.Of(writer.Written) : null;
    }

    /// <summary>True if the first key is not empty. Unlike <see cref="ReadFirst"/>, it computes no hash.</summary>
    internal bool Exists(scoped in MessageView message)
    {
        var writer = new HeadWriter(BufferOf(message));
        return Format.CountKeys(message, _isRaw, MaxCount) > 0 && Format.TryWriteKey(ref writer, message, _isRaw, 0) && writer.Length > 0;
    }

    private static byte[] BufferOf(scoped in MessageView message) => message.Client.Connection.Loop.Rules.ActionBuffer;
}
