namespace HaActors.Net.Wire.FastCgi;

/// <summary>How far a <see cref="RecordReader"/> has come.</summary>
internal enum RecordState : byte
{
    Open,

    /// <summary>The end record has arrived. Without it, a response is truncated.</summary>
    Complete,

    /// <summary>The input is not a FastCGI response, or the server has rejected the request.</summary>
    Invalid,
}

/// <summary>Extracts the output from the records of one response, which may be split anywhere. Buffers and allocates nothing.</summary>
internal struct RecordReader
{
    // The content of an end record has the length of a header, and is collected like one.
    private ulong _fixed;
    private int _fixedLength;
    private int _content;
    private int _padding;
    private RecordType _type;

    public RecordState State { get; private set; }

    /// <summary>Moves the output to the start of the bytes, and returns its length. Ignores anything after the end record.</summary>
    public int Decode(Span<byte> bytes, ErrorStream errors)
    {
        var length = 0;
        for (var rest = bytes; !rest.IsEmpty && State == RecordState.Open;)
        {
            var count = 1;
            if (_content > 0)
            {
                count = Math.Min(_content, rest.Length);
                _content -= count;
                if (_type == RecordType.Stderr)
                {
                    errors.Add(rest[..count]);
                }
                else
                {
                    rest[..count].CopyTo(bytes[length..]);
                    length += count;
                }
            }
            else if (_padding > 0)
            {
                count = Math.Min(_padding, rest.Length);
                _padding -= count;
            }
            else
            {
                Collect(rest[0]);
            }

            rest = rest[count..];
        }

        return length;
    }

    private void Collect(byte next)
    {
        _fixed = (_fixed << 8) | next;
        if (++_fixedLength < RecordWriter.HeaderLength)
            return;
        _fixedLength = 0;
        // The fifth byte of an end record is 0 for FCGI_REQUEST_COMPLETE (FastCGI 1.0, section 5.5).
        if (_type == RecordType.EndRequest)
            State = (byte)(_fixed >> 24) == 0 ? RecordState.Complete : RecordState.Invalid;
        else if (!TryBeginRecord())
            State = RecordState.Invalid;
    }

    // Section 3.3: version, type, request ID (2 bytes), content length (2 bytes), padding length, reserved.
    private bool TryBeginRecord()
    {
        if ((byte)(_fixed >> 56) != RecordWriter.Version || (ushort)(_fixed >> 32) != RecordWriter.RequestId)
            return false;
        _type = (RecordType)(byte)(_fixed >> 48);
        var length = (ushort)(_fixed >> 16);
        if (_type == RecordType.EndRequest)
            return length == RecordWriter.HeaderLength;
        _content = length;
        _padding = (byte)(_fixed >> 8);
        return _type is RecordType.Stdout or RecordType.Stderr;
    }
}
