using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>Pings each of a set of addresses once per millisecond from inside a namespace, and records which echoes got a reply.</summary>
public sealed class PingProbe
{
    private const int EchoRequest = 8;      // RFC 792
    private const int EchoReply = 0;
    private const int HeaderLength = 8;
    private static readonly TimeSpan LateReplyWait = TimeSpan.FromMilliseconds(300);

    private readonly EchoLog[] _logs;
    private readonly NamespaceThread _thread;
    private readonly bool _realTime;
    private volatile bool _stop;

    private PingProbe(string host, IEnumerable<string> addresses, bool realTime)
    {
        _realTime = realTime;
        _logs = addresses.Select(address => new EchoLog(address)).ToArray();
        _thread = NamespaceThread.Start(host, Run);
    }

    /// <param name="realTime">
    /// True to use real-time priority, so that a busy machine causes no false gaps. Intended for few addresses.
    /// </param>
    public static PingProbe Start(string host, IEnumerable<string> addresses, bool realTime = false) => new(host, addresses, realTime);

    /// <summary>Echoes sent so far, to all addresses.</summary>
    public int Sent => _logs.Sum(track => track.Sent);

    /// <summary>Stops sending, waits for late replies, and returns one result per address.</summary>
    public IReadOnlyList<Gap> Stop()
    {
        _stop = true;
        _thread.Join();
        return _logs.Select(track => track.GetResult()).ToList();
    }

    /// <summary>Returns the echoes to the first address, with the time since the first echo. Call it after <see cref="Stop"/>.</summary>
    public IReadOnlyList<(TimeSpan SentAt, bool IsAnswered)> ListEchoes() => _logs[0].ListEchoes();

    private void Run()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp) { ReceiveBufferSize = 1 << 20 };
        var receiver = new Thread(() => Receive(socket)) { IsBackground = true, Priority = ThreadPriority.Highest };
        receiver.Start();
        ApplyPriority();
        var packet = new byte[HeaderLength];
        var next = Stopwatch.GetTimestamp();
        while (!_stop)
        {
            for (var i = 0; i < _logs.Length; i++)
            {
                WriteEchoRequest(packet, identifier: (ushort)(i + 1), sequence: _logs[i].RecordRequest());
                try
                {
                    socket.SendTo(packet, SocketFlags.None, _logs[i].Target);
                }
                catch (SocketException)
                {
                    // There is no route or neighbour entry. The echo gets no reply, so it correctly counts as lost.
                }
            }

            next += Stopwatch.Frequency / 1000;
            if (Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), next) is { Ticks: > 0 } left)
                LabNative.Sleep(left);

            next = Math.Max(next, Stopwatch.GetTimestamp() - (Stopwatch.Frequency / 1000));
        }

        Thread.Sleep(LateReplyWait);
        socket.Close();
        receiver.Join();
    }

    private void Receive(Socket socket)
    {
        ApplyPriority();
        var buffer = new byte[256];
        try
        {
            while (true)
            {
                var length = socket.Receive(buffer);
                var header = (buffer[0] & 0x0f) * 4;
                if (length >= header + HeaderLength && buffer[header] == EchoReply)
                {
                    var identifier = BinaryPrimitives.ReadUInt16BigEndian(buffer.AsSpan(header + 4));
                    if (identifier >= 1 && identifier <= _logs.Length)
                        _logs[identifier - 1].OnReply(BinaryPrimitives.ReadUInt16BigEndian(buffer.AsSpan(header + 6)));
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The sender has closed the socket: the measurement is over.
        }
    }

    private void ApplyPriority()
    {
        if (_realTime)
            LabNative.SetRealTimePriority();
    }

    private static void WriteEchoRequest(Span<byte> packet, ushort identifier, ushort sequence)
    {
        packet.Clear();
        packet[0] = EchoRequest;
        BinaryPrimitives.WriteUInt16BigEndian(packet[4..], identifier);
        BinaryPrimitives.WriteUInt16BigEndian(packet[6..], sequence);
        var sum = (EchoRequest << 8) + identifier + sequence;
        BinaryPrimitives.WriteUInt16BigEndian(packet[2..], (ushort)~((sum & 0xffff) + (sum >> 16)));
    }

    /// <summary>The echoes to one address: when each was sent and whether it came back.</summary>
    private sealed class EchoLog(string address)
    {
        private readonly List<long> _sent = new(1 << 16);
        private readonly bool[] _answered = new bool[1 << 20];

        public EndPoint Target { get; } = new IPEndPoint(IPAddress.Parse(address), 0);

        public int Sent
        {
            get
            {
                lock (_sent)
                    return _sent.Count;
            }
        }

        public ushort RecordRequest()
        {
            lock (_sent)
            {
                _sent.Add(Stopwatch.GetTimestamp());
                return (ushort)(_sent.Count - 1);
            }
        }

        public void OnReply(ushort sequence)
        {
            lock (_sent)
            {
                var last = _sent.Count - 1;
                var index = last - (ushort)(last - sequence);   // the newest echo whose low 16 bits match the sequence number
                if (index >= 0 && index < _answered.Length)
                    _answered[index] = true;
            }
        }

        public List<(TimeSpan, bool)> ListEchoes() => [.. _sent.Select(sent => Stopwatch.GetElapsedTime(_sent[0], sent)).Zip(_answered)];

        public Gap GetResult()
        {
            var answered = Enumerable.Range(0, Math.Min(_sent.Count, _answered.Length)).Where(i => _answered[i]).ToList();
            var longest = answered.Zip(answered.Skip(1))
                .Where(pair => pair.Second - pair.First > 1)
                .Select(pair => Stopwatch.GetElapsedTime(_sent[pair.First], _sent[pair.Second]))
                .DefaultIfEmpty()
                .Max();
            var last = answered.Count == 0 ? 0 : answered[^1];
            var open = _sent.Count - 1 - last > 1;
            if (open)
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(_sent[last], _sent[^1]).Ticks));

            return new Gap(address, _sent.Count, _sent.Count - answered.Count, longest) { IsOngoing = open };
        }
    }
}
