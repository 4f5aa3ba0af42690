using System.Buffers.Binary;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>An address and a TCP port.</summary>
internal readonly record struct TcpEndpoint(WireAddress Address, int Port);

/// <summary>A TCP connection from a client to a VIP.</summary>
/// <param name="Server">The translated destination of a connection that other nodes can continue. Otherwise the default value.</param>
/// <param name="SourcePort">The translated source port of such a connection. Its source address is the VIP.</param>
internal readonly record struct ClientConnection(TcpEndpoint Client, TcpEndpoint Vip, TcpEndpoint Server = default, int SourcePort = 0)
{
    public const int MaxSize = 1 + (3 * (WireAddress.V6Size + PortSize)) + PortSize;

    private const int PortSize = sizeof(ushort);
    private const byte V6Flag = 1;
    private const byte TranslationFlag = 2;

    public bool CanContinueElsewhere => SourcePort != 0;

    /// <summary>The connection as the client sees it.</summary>
    public ClientConnection WithoutTranslation => new(Client, Vip);

    /// <summary>Reads the connection that <see cref="Write"/> wrote, and advances the input.</summary>
    public static bool TryRead(ref ReadOnlySpan<byte> input, out ClientConnection connection)
    {
        connection = default;
        if (input is not [<= (V6Flag | TranslationFlag) and var flags, .. var fields])
            return false;
        var endpointSize = PortSize + ((flags & V6Flag) == 0 ? WireAddress.V4Size : WireAddress.V6Size);
        var isTranslated = (flags & TranslationFlag) != 0;
        var size = isTranslated ? (3 * endpointSize) + PortSize : 2 * endpointSize;
        if (fields.Length < size)
            return false;

        connection = new ClientConnection(ReadEndpoint(fields[..endpointSize]), ReadEndpoint(fields.Slice(endpointSize, endpointSize)));
        if (isTranslated)
        {
            connection = connection with
            {
                Server = ReadEndpoint(fields.Slice(2 * endpointSize, endpointSize)),
                SourcePort = BinaryPrimitives.ReadUInt16BigEndian(fields[(3 * endpointSize)..]),
            };
        }

        input = fields[size..];
        return true;
    }

    /// <summary>Writes a byte of flags and the fields in order, in network byte order. Returns the length.</summary>
    public int Write(Span<byte> output)
    {
        output[0] = Vip.Address.IsV4 ? (byte)0 : V6Flag;
        var end = 1 + WriteEndpoint(output[1..], Client);
        end += WriteEndpoint(output[end..], Vip);
        if (!CanContinueElsewhere)
            return end;

        output[0] |= TranslationFlag;
        end += WriteEndpoint(output[end..], Server);
        BinaryPrimitives.WriteUInt16BigEndian(output[end..], (ushort)SourcePort);
        return end + PortSize;
    }

    private static TcpEndpoint ReadEndpoint(ReadOnlySpan<byte> bytes) =>
        new(WireAddress.Read(bytes[..^PortSize]), BinaryPrimitives.ReadUInt16BigEndian(bytes[^PortSize..]));

    private static int WriteEndpoint(Span<byte> output, TcpEndpoint endpoint)
    {
        var length = endpoint.Address.Write(output);
        BinaryPrimitives.WriteUInt16BigEndian(output[length..], (ushort)endpoint.Port);
        return length + PortSize;
    }
}
