using System.Buffers.Binary;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>
/// One end of an HTTP/2 connection, on which a test writes and reads individual frames. Frames are shown as text: "HEADERS 1 end
/// :status=200 x=y", "DATA 1 end text", "RST_STREAM 1 Cancel", "GOAWAY Protocol".
/// </summary>
internal sealed class Http2TestPeer : IFieldSink
{
    private readonly Socket _socket;
    private readonly HpackDecoder _decoder = new(4096);
    private readonly StringBuilder _fields = new();

    /// <param name="settings">The contents of the first SETTINGS frame.</param>
    public Http2TestPeer(Socket socket, params (Http2Setting Name, uint Value)[] settings)
        : this(socket, FrameHeader.Preface, settings)
    {
    }

    private Http2TestPeer(Socket socket, ReadOnlySpan<byte> preface, (Http2Setting Name, uint Value)[] settings)
    {
        _socket = socket;
        _socket.NoDelay = true;
        _socket.Send([.. preface, .. Frame(FrameType.Settings, 0, 0, Settings(settings))]);
    }

    /// <summary>Creates the server end, after reading the client's preface.</summary>
    public static Http2TestPeer ForServer(Socket server, params (Http2Setting Name, uint Value)[] settings)
    {
        Assert.Equal(FrameHeader.Preface, server.ReceiveExactly(FrameHeader.Preface.Length));
        return new Http2TestPeer(server, [], settings);
    }

    /// <summary>The total of the WINDOW_UPDATE increments received so far, by stream.</summary>
    public Dictionary<int, long> Windows { get; } = [];

    /// <summary>The header block that was received last.</summary>
    public byte[] LastBlock { get; private set; } = [];

    /// <summary>Sends a header block, with CONTINUATION frames if it is long.</summary>
    public void SendHeaders(int stream, bool isEnd, params string[] fields)
    {
        var fragments = Block(fields).Chunk(FrameHeader.DefaultMaxFrameSize).ToArray();
        for (var i = 0; i < fragments.Length; i++)
        {
            var flags = (i == fragments.Length - 1 ? FrameFlags.EndHeaders : 0) | (i == 0 && isEnd ? FrameFlags.EndStream : 0);
            Send(i == 0 ? FrameType.Headers : FrameType.Continuation, flags, stream, fragments[i]);
        }
    }

    /// <summary>Waits until the other side has processed all frames sent so far. It must have nothing else to send.</summary>
    public void Ping()
    {
        Send(FrameType.Ping, 0, 0, new byte[8]);
        Assert.StartsWith("Ping Ack", Next());
    }

    public void Reset(int stream, Http2Error error) => Send(FrameType.ResetStream, 0, stream, Number((uint)error));

    /// <summary>Reads the DATA frames of a stream until there are this many bytes.</summary>
    public string ReadBody(int stream, int length)
    {
        var body = new StringBuilder();
        while (body.Length < length)
        {
            var frame = Next();
            Assert.StartsWith($"DATA {stream} ", frame);
            body.Append(frame.AsSpan(frame.LastIndexOf(' ') + 1));
        }

        return body.ToString();
    }

    /// <summary>Sends request headers.</summary>
    /// <param name="fields">Each is "name=value". Without any pseudo-header, those of GET / are prepended.</param>
    public void SendRequest(int stream, bool isEnd, params string[] fields)
    {
        if (!fields.Any(field => field.StartsWith(':')))
            fields = [":method=GET", ":scheme=http", ":authority=a", ":path=/", .. fields];
        SendHeaders(stream, isEnd, fields);
    }

    public void SendData(int stream, string text, bool isEnd = false) =>
        Send(FrameType.Data, isEnd ? FrameFlags.EndStream : 0, stream, Encoding.Latin1.GetBytes(text));

    public void Send(FrameType type, FrameFlags flags, int stream, params byte[] payload) =>
        _socket.Send(Frame(type, flags, stream, payload));

    /// <summary>Asserts the next frames, skipping WINDOW_UPDATE and SETTINGS.</summary>
    public void Expect(params string[] frames)
    {
        foreach (var frame in frames)
            Assert.Equal(frame, Next());
    }

    /// <summary>Reads the next frame. Returns "end" if the connection is closed.</summary>
    public string Next()
    {
        while (true)
        {
            var first = new byte[1];
            if (_socket.Receive(first) == 0)
                return "end";
            var header = FrameHeader.Read([.. first, .. _socket.ReceiveExactly(FrameHeader.Size - 1)]);
            var payload = _socket.ReceiveExactly(header.Length);
            if (header.Type == FrameType.WindowUpdate)
                Windows[header.Stream] = Windows.GetValueOrDefault(header.Stream) + BinaryPrimitives.ReadUInt32BigEndian(payload);
            else if (header.Type != FrameType.Settings)
                return Describe(header, payload);
        }
    }

    public static byte[] Block(params string[] fields)
    {
        var block = new byte[fields.Sum(field => field.Length + 10)];
        var length = 0;
        foreach (var field in fields)
        {
            var name = field.IndexOf('=', StringComparison.Ordinal);
            Assert.True(
                HpackEncoder.TryWrite(
                    Encoding.Latin1.GetBytes(field[..name]),
                    Encoding.Latin1.GetBytes(field[(name + 1)..]),
                    block.AsSpan(length),
                    out var written));
            length += written;
        }

        return block[..length];
    }

    public static byte[] Number(uint value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        return bytes;
    }

    public static byte[] Settings(params (Http2Setting Name, uint Value)[] settings) =>
        [.. settings.SelectMany(setting => (byte[])[0, (byte)setting.Name, .. Number(setting.Value)])];

    public static byte[] Frame(FrameType type, FrameFlags flags, int stream, byte[] payload)
    {
        var header = new byte[FrameHeader.Size];
        new FrameHeader(payload.Length, type, flags, stream).Write(header);
        return [.. header, .. payload];
    }

    bool IFieldSink.TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (!name.SequenceEqual("date"u8))
            _fields.Append(CultureInfo.InvariantCulture, $" {Encoding.Latin1.GetString(name)}={Encoding.Latin1.GetString(value)}");
        return true;
    }

    private byte[] ReadContinuations(FrameHeader header, byte[] block)
    {
        var stream = header.Stream;
        Assert.Equal(Http2Error.None, header.Validate());
        while (!header.Has(FrameFlags.EndHeaders))
        {
            header = FrameHeader.Read(_socket.ReceiveExactly(FrameHeader.Size));
            Assert.Equal((FrameType.Continuation, stream, Http2Error.None), (header.Type, header.Stream, header.Validate()));
            block = [.. block, .. _socket.ReceiveExactly(header.Length)];
        }

        return block;
    }

    private string Describe(FrameHeader header, byte[] payload)
    {
        var end = header.Type is FrameType.Data or FrameType.Headers && header.Has(FrameFlags.EndStream) ? " end" : "";
        switch (header.Type)
        {
            case FrameType.Headers:
                _fields.Clear();
                LastBlock = ReadContinuations(header, payload);
                Assert.Equal(HpackResult.Done, _decoder.Decode(LastBlock, this));
                return $"HEADERS {header.Stream}{end}{_fields}";
            case FrameType.Data:
                return $"DATA {header.Stream}{end} {Encoding.Latin1.GetString(payload)}".TrimEnd();
            case FrameType.ResetStream:
                return $"RST_STREAM {header.Stream} {(Http2Error)BinaryPrimitives.ReadUInt32BigEndian(payload)}";
            case FrameType.GoAway:
                return $"GOAWAY {(Http2Error)BinaryPrimitives.ReadUInt32BigEndian(payload.AsSpan(4))}";
            default:
                return $"{header.Type} {header.Flags} {header.Stream} {Convert.ToHexString(payload)}";
        }
    }
}
