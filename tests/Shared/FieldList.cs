using System.Text;
using HaActors.Net.Wire.Hpack;

namespace HaActors.Tests.Shared;

/// <summary>Keeps the fields that a decoder finds, each as "name: value".</summary>
internal sealed class FieldList(int maxFields = int.MaxValue) : IFieldSink
{
    private readonly List<string> _fields = [];

    public static string Text(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        $"{Encoding.Latin1.GetString(name)}: {Encoding.Latin1.GetString(value)}";

    public bool TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _fields.Add(Text(name, value));
        return _fields.Count < maxFields;
    }

    /// <summary>Decodes a good block.</summary>
    public static string[] Of(HpackDecoder decoder, ReadOnlySpan<byte> block)
    {
        var list = new FieldList();
        Assert.Equal(HpackResult.Done, decoder.Decode(block, list));
        return [.. list._fields];
    }

    /// <summary>Decodes a block that may be bad.</summary>
    public static HpackResult TryDecode(HpackDecoder decoder, params byte[] block) => decoder.Decode(block, new FieldList());
}
