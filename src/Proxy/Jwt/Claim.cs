using System.Text.Json;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Jwt;

/// <summary>A value of a <see cref="ClaimSet"/>. The default value stands for a missing one.</summary>
internal readonly struct Claim(ClaimSet? set, int index)
{
    public JsonTokenType Type => set?.TypeAt(index) ?? JsonTokenType.None;

    public bool Exists => set is not null;

    public bool IsString => Type == JsonTokenType.String;

    /// <summary>A string without its escapes, or a number or boolean as it is written. Empty for any other value.</summary>
    public ReadOnlySpan<byte> Text =>
        Type is JsonTokenType.String or JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False ? set!.TextAt(index) : default;

    /// <summary>Enumerates the items of an array, or else the value itself.</summary>
    public Items GetEnumerator() =>
        set is null ? default : new(set, Type == JsonTokenType.StartArray ? index + 1 : index, set.EndOf(index));

    /// <summary>True if the value, or an item of it, has this text.</summary>
    /// <param name="splitsWords">True to compare each word of a text, as for scopes.</param>
    public bool Contains(ReadOnlySpan<byte> text, bool splitsWords = false)
    {
        foreach (var item in this)
        {
            if (splitsWords ? HasWord(item.Text, text) : item.Text.SequenceEqual(text))
                return true;
        }

        return false;
    }

    /// <summary>Writes the text, or the items of an array between commas. Returns false if that is empty.</summary>
    public bool TryWrite(scoped ref HeadWriter writer)
    {
        if (Type != JsonTokenType.StartArray)
        {
            writer.Add(Text);
            return !Text.IsEmpty;
        }

        var hasItem = false;
        foreach (var item in this)
        {
            if (item.Text.IsEmpty)
                continue;
            if (hasItem)
                writer.Add((byte)',');
            WriteItem(ref writer, item.Text);
            hasItem = true;
        }

        return hasItem;
    }

    // A server must not take the group "guests,admins" for two.
    private static void WriteItem(scoped ref HeadWriter writer, ReadOnlySpan<byte> text)
    {
        for (int comma; (comma = text.IndexOf((byte)',')) >= 0; text = text[(comma + 1)..])
        {
            writer.Add(text[..comma]);
            writer.Add("%2C"u8);
        }

        writer.Add(text);
    }

    private static bool HasWord(ReadOnlySpan<byte> words, ReadOnlySpan<byte> word)
    {
        foreach (var range in words.Split((byte)' '))
        {
            if (words[range].SequenceEqual(word))
                return true;
        }

        return false;
    }

    internal struct Items(ClaimSet set, int next, int end)
    {
        public Claim Current { get; private set; }

        public bool MoveNext()
        {
            if (next >= end)
                return false;
            Current = new Claim(set, next);
            next = set.EndOf(next);
            return true;
        }
    }
}
