using System.Text.Json;
using System.Text.Unicode;

namespace HaActors.Proxy.Jwt;

/// <summary>
/// A token's header or payload: a JSON object with its texts unescaped, and an index of its values in document order. Immutable. Lookups
/// allocate nothing.
/// </summary>
internal sealed class ClaimSet
{
    public const int MaxDepth = 16;

    /// <summary>For each object. It bounds the search for duplicates.</summary>
    public const int MaxMembers = 256;

    public const int MaxValues = 2048;

    private readonly byte[] _text;
    private readonly Node[] _nodes;

    private ClaimSet(byte[] text, Node[] nodes) => (_text, _nodes) = (text, nodes);

    /// <summary>Approximately, in bytes.</summary>
    public int Size => _text.Length + (12 * _nodes.Length) + 80;

    /// <summary>Returns null unless the text is one valid object within the limits, without duplicate members at any depth.</summary>
    public static ClaimSet? Parse(ReadOnlySpan<byte> json)
    {
        if (json.Length > ushort.MaxValue || !Utf8.IsValid(json))
            return null;
        var builder = new Builder(new byte[json.Length], stackalloc Node[Math.Min((json.Length / 2) + 1, MaxValues)]);
        scoped Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = MaxDepth });
        try
        {
            var isValid = reader.Read() && reader.TokenType == JsonTokenType.StartObject && builder.TryAdd(ref reader, default)
                && !reader.Read();
            return isValid ? builder.Build() : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // The second stands for an escaped surrogate without its partner.
            return null;
        }
    }

    /// <summary>Finds a member of the object. If none has the whole name, dots lead into nested objects.</summary>
    public Claim Find(ReadOnlySpan<byte> name) => FindBelow(0, name) is > 0 and var index ? new Claim(this, index) : default;

    public JsonTokenType TypeAt(int index) => _nodes[index].Type;

    public ReadOnlySpan<byte> TextAt(int index) => _nodes[index].Value.Of(_text);

    /// <summary>The index after a value and all values within it.</summary>
    public int EndOf(int index) => _nodes[index].End;

    // Names are often URLs, so a dot need not end one.
    private int FindBelow(int parent, ReadOnlySpan<byte> name)
    {
        var nested = 0;
        for (var i = parent + 1; i < _nodes[parent].End; i = _nodes[i].End)
        {
            var own = _nodes[i].Name.Of(_text);
            if (name.SequenceEqual(own))
                return i;
            if (nested == 0 && _nodes[i].Type == JsonTokenType.StartObject && name.StartsWith(own) && name[own.Length] == '.')
                nested = FindBelow(i, name[(own.Length + 1)..]);
        }

        return nested;
    }

    private readonly record struct Slice(ushort Start, ushort Length)
    {
        public ReadOnlySpan<byte> Of(byte[] text) => text.AsSpan(Start, Length);
    }

    private readonly record struct Node(JsonTokenType Type, Slice Name, Slice Value, ushort End);

    private ref struct Builder(byte[] text, Span<Node> nodes)
    {
        private readonly Span<Node> _nodes = nodes;
        private int _count;
        private int _length;

        public readonly ClaimSet Build() => new(text, _nodes[.._count].ToArray());

        /// <summary>Adds the value at which the reader stands, and those within it.</summary>
        public bool TryAdd(scoped ref Utf8JsonReader reader, Slice name)
        {
            if (_count == _nodes.Length)
                return false;
            var index = _count++;
            var type = reader.TokenType;
            var isContainer = type is JsonTokenType.StartObject or JsonTokenType.StartArray;
            var value = isContainer ? default : Copy(ref reader);
            if (isContainer && !TryAddChildren(ref reader, index))
                return false;
            _nodes[index] = new Node(type, name, value, (ushort)_count);
            return true;
        }

        private bool TryAddChildren(scoped ref Utf8JsonReader reader, int parent)
        {
            var members = 0;
            while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
            {
                var name = default(Slice);
                if (reader.TokenType == JsonTokenType.PropertyName)
                {
                    name = Copy(ref reader);
                    if (++members > MaxMembers || HasMember(parent, name.Of(text)) || !reader.Read())
                        return false;
                }

                if (!TryAdd(ref reader, name))
                    return false;
            }

            return true;
        }

        private readonly bool HasMember(int parent, ReadOnlySpan<byte> name)
        {
            for (var i = parent + 1; i < _count; i = _nodes[i].End)
            {
                if (name.SequenceEqual(_nodes[i].Name.Of(text)))
                    return true;
            }

            return false;
        }

        private Slice Copy(scoped ref Utf8JsonReader reader)
        {
            var length = reader.ValueSpan.Length;
            if (reader.ValueIsEscaped)
                length = reader.CopyString(text.AsSpan(_length));
            else
                reader.ValueSpan.CopyTo(text.AsSpan(_length));
            _length += length;
            return new Slice((ushort)(_length - length), (ushort)length);
        }
    }
}
