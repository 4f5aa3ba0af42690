using System.Buffers.Binary;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Wire.FastCgi;

/// <summary>Writes the records of the only request of a connection (FastCGI 1.0, sections 3 and 5). Allocates nothing.</summary>
internal ref struct RecordWriter(Span<byte> buffer)
{
    public const int HeaderLength = 8, MaxContent = ushort.MaxValue;
    public const byte Version = 1, RequestId = 1;

    private HeadWriter _writer = new(buffer);
    private int _params;        // the offset of the content of the open Params record
    private bool _hasOversizedParam;

    /// <summary>A query to which a server responds without running a script (section 4.1).</summary>
    public static ReadOnlySpan<byte> Ping => [Version, (byte)RecordType.GetValues, 0, 0, 0, 0, 0, 0];

    public readonly ReadOnlySpan<byte> Written => _writer.Written;

    public readonly bool Overflowed => _writer.Overflowed || _hasOversizedParam;

    /// <summary>The bytes that <see cref="AddBody"/> and <see cref="EndBody"/> need at most.</summary>
    public static int SizeOfBody(int length) => length + (((length / MaxContent) + 2) * HeaderLength);

    /// <summary>Selects the responder role, and lets the server close the connection after its response.</summary>
    public void BeginRequest()
    {
        AddHeader(RecordType.BeginRequest, 8);
        _writer.Add([0, 1, 0, 0, 0, 0, 0, 0]);
        OpenParams();
    }

    /// <param name="rest">Continues the value.</param>
    public void AddParam(scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value, scoped ReadOnlySpan<byte> rest = default)
    {
        // PHP-FPM parses each record separately, so a pair must not span two.
        var size = (2 * sizeof(int)) + name.Length + value.Length + rest.Length;
        _hasOversizedParam |= size > MaxContent;
        if (_writer.Length - _params + size > MaxContent)
            EndParams();
        AddLength(name.Length);
        AddLength(value.Length + rest.Length);
        _writer.Add(name);
        _writer.Add(value);
        if (!rest.IsEmpty)
            _writer.Add(rest);
    }

    /// <summary>Completes the open record, and adds the empty one that ends the parameters.</summary>
    public void EndParams()
    {
        if (!Overflowed)
            BinaryPrimitives.WriteUInt16BigEndian(_writer.WrittenFrom(_params - 4), (ushort)(_writer.Length - _params));
        OpenParams();
    }

    public void AddRecords(scoped ReadOnlySpan<byte> records) => _writer.Add(records);

    public void AddBody(scoped ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty)
        {
            var length = Math.Min(data.Length, MaxContent);
            AddHeader(RecordType.Stdin, length);
            _writer.Add(data[..length]);
            data = data[length..];
        }
    }

    public void EndBody() => AddHeader(RecordType.Stdin, 0);

    private void OpenParams()
    {
        AddHeader(RecordType.Params, 0);
        _params = _writer.Length;
    }

    private void AddHeader(RecordType type, int length) =>
        _writer.Add([Version, (byte)type, 0, RequestId, (byte)(length >> 8), (byte)length, 0, 0]);

    private void AddLength(int length)
    {
        if (length < 0x80)
            _writer.Add((byte)length);
        else
            _writer.Add([(byte)((length >> 24) | 0x80), (byte)(length >> 16), (byte)(length >> 8), (byte)length]);
    }
}
