using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;

namespace HaActors.Lab.Network.Rough;

/// <summary>
/// A learning switch in user space that replaces the lab's bridge and drops or delays frames as configured, separately for each direction
/// between two hosts. It also sends ARP probes directly to every host, bypassing the faults, and records how long two hosts replied for one
/// address (<see cref="ArpReplyTracker"/>).
/// </summary>
public sealed class FaultInjectingSwitch : IDisposable
{
    private const int EthernetSize = 14;
    private const int ArpSize = 42;             // Ethernet 14 + ARP 28, RFC 826
    private const int MaxFrameSize = 65_536 + 64;
    private const int Burst = 64;               // frames read from one port before moving to the next
    private const string ProbeAddress = "10.77.0.250";

    // The source MAC address of the ARP probes. It is locally administered and belongs to no interface.
    private static readonly byte[] ProbeMac = [0x02, 0x48, 0x41, 0, 0, 0xfe];
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(10);

    private readonly string[] _hosts;
    private readonly (IPAddress Address, byte Id)[] _probed;
    private readonly ArpReplyTracker _replies;
    private readonly Random _random;
    private readonly NamespaceThread _thread;
    private readonly Lock _gate = new();        // guards the reply tracker and the faults
    private readonly LinkFault[,] _faults;
    private readonly PriorityQueue<(int To, byte[] Packet), (long Due, long Order)> _delayed = new();
    private readonly Dictionary<ulong, int> _portByMac = [];
    private readonly ManualResetEventSlim _started = new();
    private readonly byte[] _packet = new byte[MaxFrameSize];
    private PacketPort[] _ports = [];
    private long _sequence;
    private volatile bool _stop;

    private FaultInjectingSwitch(string[] hosts, IReadOnlyList<(string Address, byte Id)> probed, int seed, string? externalRouter)
    {
        _hosts = hosts;
        _probed = [.. probed.Select(one => (IPAddress.Parse(one.Address), one.Id))];
        _replies = new ArpReplyTracker(hosts, probed, externalRouter);
        _faults = new LinkFault[hosts.Length, hosts.Length];
        _random = new Random(seed);
        foreach (var host in hosts)
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf("switch"), "link", "set", "dev", host, "nomaster");

        _thread = NamespaceThread.Start("switch", Run);
        _started.Wait(TimeSpan.FromSeconds(10));
    }

    /// <summary>Moves lab hosts from the kernel bridge to this switch. Call it before starting any program on those hosts.</summary>
    /// <param name="probed">The addresses to probe, each with its VRID or VHID.</param>
    /// <param name="seed">The random seed for loss and delay.</param>
    /// <param name="externalRouter">The host that runs a router other than HaActors; null if there is none.</param>
    public static FaultInjectingSwitch Start(
        IEnumerable<string> hosts, IReadOnlyList<(string Address, byte Id)> probed, int seed, string? externalRouter = null) =>
        new([.. hosts], probed, seed, externalRouter);

    /// <summary>
    /// Sets the fault for each direction, replacing all earlier ones. Frames that are already delayed are still delivered.
    /// </summary>
    public void SetFaults(Func<string, string, LinkFault> fault)
    {
        lock (_gate)
        {
            for (var from = 0; from < _hosts.Length; from++)
            {
                for (var to = 0; to < _hosts.Length; to++)
                    _faults[from, to] = fault(_hosts[from], _hosts[to]);
            }
        }
    }

    /// <summary>Returns the observations since the last call.</summary>
    public (List<ArpConflict> Doubles, (long None, long One, long More) Rounds) TakeConflicts()
    {
        lock (_gate)
        {
            var rounds = _replies.Rounds;
            return (_replies.DrainConflicts(), rounds);
        }
    }

    public void Dispose()
    {
        _stop = true;
        _thread.Join();
        _started.Dispose();
    }

    private void Run()
    {
        LabNative.SetRealTimePriority();
        _ports = [.. _hosts.Select(host => new PacketPort(host))];
        _started.Set();
        try
        {
            for (var next = Stopwatch.GetTimestamp(); !_stop;)
            {
                var now = Stopwatch.GetTimestamp();
                lock (_gate)
                {
                    SendDelayed(now);
                    if (now >= next)
                    {
                        _replies.OnSwitchDelay(Stopwatch.GetElapsedTime(next, now));
                        SendProbes(now);
                        next = now + (long)(ProbeInterval.TotalSeconds * Stopwatch.Frequency);
                    }
                }

                var due = _delayed.TryPeek(out _, out var first) ? Math.Min(next, first.Due) : next;
                PacketPort.Wait(_ports, Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due));
                lock (_gate)
                {
                    for (var port = 0; port < _ports.Length; port++)
                        Receive(port);
                }
            }
        }
        finally
        {
            Array.ForEach(_ports, port => port.Dispose());
        }
    }

    private void Receive(int from)
    {
        for (var i = 0; i < Burst; i++)
        {
            var length = _ports[from].Receive(_packet);
            if (length < PacketPort.HeaderSize + EthernetSize)
                return;

            var packet = _packet.AsSpan(0, length);
            var frame = packet[PacketPort.HeaderSize..];
            if (!TryConsumeProbeReply(frame, from))
                Forward(packet, frame, from);
        }
    }

    private void Forward(ReadOnlySpan<byte> packet, ReadOnlySpan<byte> frame, int from)
    {
        _portByMac[ReadMac(frame[6..])] = from;
        var isAdvert = ParsedAdvert.TryRead(frame, out var advert);
        if (isAdvert)
            _replies.OnAdvertSent(advert.Id, from, advert.Rank, Stopwatch.GetTimestamp());

        var known = (frame[0] & 1) == 0 && _portByMac.TryGetValue(ReadMac(frame), out var port) ? port : -1;
        for (var to = 0; to < _ports.Length; to++)
        {
            if (to == from || (known >= 0 && known != to))
                continue;

            var fault = _faults[from, to];
            if (fault.Loss > 0 && _random.NextDouble() < fault.Loss)
            {
                if (isAdvert)
                    _replies.OnAdvertLost(advert.Id, from, to, advert.Rank, Stopwatch.GetTimestamp());
            }
            else if (fault.Jitter > TimeSpan.Zero)
            {
                var due = Stopwatch.GetTimestamp() + (long)(_random.NextDouble() * fault.Jitter.TotalSeconds * Stopwatch.Frequency);
                _delayed.Enqueue((to, packet.ToArray()), (due, _sequence++));
            }
            else
            {
                _ports[to].Send(packet);
            }
        }
    }

    private void SendDelayed(long now)
    {
        while (_delayed.TryPeek(out var held, out var when) && when.Due <= now)
        {
            _replies.OnSwitchDelay(Stopwatch.GetElapsedTime(when.Due, now));
            _delayed.Dequeue();
            _ports[held.To].Send(held.Packet);
        }
    }

    private void SendProbes(long now)
    {
        _replies.EndRound(now, (a, b) => _faults[a, b] == LinkFault.Cut && _faults[b, a] == LinkFault.Cut);
        Span<byte> request = stackalloc byte[PacketPort.HeaderSize + ArpSize];
        request.Clear();
        var frame = request[PacketPort.HeaderSize..];
        frame[..6].Fill(0xff);
        ProbeMac.CopyTo(frame[6..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[12..], 0x0806);
        new byte[] { 0, 1, 8, 0, 6, 4, 0, 1 }.CopyTo(frame[14..]);
        ProbeMac.CopyTo(frame[22..]);
        IPAddress.Parse(ProbeAddress).TryWriteBytes(frame[28..], out _);
        foreach (var (address, _) in _probed)
        {
            address.TryWriteBytes(frame[38..], out _);
            foreach (var port in _ports)
                port.Send(request);
        }
    }

    /// <summary>Returns true if the frame is a reply to a probe. It is then recorded and not forwarded.</summary>
    private bool TryConsumeProbeReply(ReadOnlySpan<byte> frame, int from)
    {
        if (frame.Length < ArpSize || !frame[..6].SequenceEqual(ProbeMac))
            return false;

        var address = new IPAddress(frame.Slice(28, 4));
        var index = frame[21] == 2 ? Array.FindIndex(_probed, one => one.Address.Equals(address)) : -1;
        if (index >= 0)
            _replies.OnReply(index, from);

        return true;
    }

    private static ulong ReadMac(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64BigEndian(bytes) >> 16;
}
