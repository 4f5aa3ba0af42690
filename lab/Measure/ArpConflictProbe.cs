using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>
/// Sends an ARP request for each address every 20 ms and records how long two hosts replied for the same address. Runs on its own host,
/// because the replies would refresh the client's neighbour table and hide a missing gratuitous ARP.
/// </summary>
public sealed class ArpConflictProbe
{
    private const int FrameLength = 42;             // Ethernet 14 + ARP 28, RFC 826
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly string[] _addresses;
    private readonly IPAddress _own;
    private readonly NamespaceThread _thread;
    private readonly Dictionary<string, Claim> _claims = [];
    private readonly ConcurrentDictionary<string, TimeSpan> _longest = [];
    private volatile bool _stop;

    private ArpConflictProbe(string host, string own, IEnumerable<string> addresses)
    {
        _addresses = addresses.ToArray();
        _own = IPAddress.Parse(own);
        _thread = NamespaceThread.Start(host, Run);
    }

    public static ArpConflictProbe Start(string host, string own, IEnumerable<string> addresses) => new(host, own, addresses);

    /// <summary>Signals the probe to stop, without waiting.</summary>
    public void RequestStop() => _stop = true;

    /// <summary>The longest period so far in which two hosts replied for the same address; zero if there was none.</summary>
    public (string Address, TimeSpan Longest) LongestConflict =>
        _longest.Select(pair => (pair.Key, pair.Value)).DefaultIfEmpty(("", TimeSpan.Zero)).MaxBy(pair => pair.Item2);

    /// <summary>Stops the probe and returns <see cref="LongestConflict"/>.</summary>
    public (string Address, TimeSpan Longest) Stop()
    {
        _stop = true;
        _thread.Join();
        return LongestConflict;
    }

    private void Run()
    {
        using var socket = LabNative.OpenArpSocket("eth0");
        var mac = File.ReadAllText("/sys/class/net/eth0/address").Trim();
        var hardware = Convert.FromHexString(mac.Replace(":", ""));
        var buffer = new byte[128];
        while (!_stop)
        {
            foreach (var address in _addresses)
                socket.Send(BuildArpRequest(hardware, _own, IPAddress.Parse(address)));

            var end = Stopwatch.GetTimestamp() + (long)(Interval.TotalSeconds * Stopwatch.Frequency);
            while (Stopwatch.GetTimestamp() < end)
            {
                if (socket.Poll(TimeSpan.FromMilliseconds(2), SelectMode.SelectRead))
                    OnFrame(buffer.AsSpan(0, socket.Receive(buffer)));
            }
        }
    }

    private void OnFrame(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < FrameLength || frame[21] != 2)
            return;

        var address = new IPAddress(frame.Slice(28, 4)).ToString();
        var mac = Convert.ToHexString(frame.Slice(22, 6));
        var now = Stopwatch.GetTimestamp();
        if (!_claims.TryGetValue(address, out var claim) || claim.Mac == mac)
        {
            _claims[address] = new Claim(mac, now, claim.OtherMac, claim.ConflictSince, claim.OtherReplyAt);
            return;
        }

        // The reply is from a different host than the previous reply. The two hosts are in conflict as long as their replies are at most
        // two probe intervals apart.
        var disputed = Stopwatch.GetElapsedTime(claim.LastReplyAt, now) < 2 * Interval && claim.OtherMac == mac
            && Stopwatch.GetElapsedTime(claim.OtherReplyAt, now) < 3 * Interval;
        var since = disputed ? claim.ConflictSince : now;
        if (disputed)
        {
            var span = Stopwatch.GetElapsedTime(since, now);
            _longest[address] = span > _longest.GetValueOrDefault(address) ? span : _longest.GetValueOrDefault(address);
        }

        _claims[address] = new Claim(mac, now, claim.Mac, since, claim.LastReplyAt);
    }

    /// <summary>A broadcast ARP request.</summary>
    internal static byte[] BuildArpRequest(byte[] mac, IPAddress own, IPAddress target)
    {
        var frame = new byte[FrameLength];
        frame.AsSpan(0, 6).Fill(0xff);
        mac.CopyTo(frame, 6);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), 0x0806);
        new byte[] { 0, 1, 8, 0, 6, 4, 0, 1 }.CopyTo(frame, 14);
        mac.CopyTo(frame, 22);
        own.GetAddressBytes().CopyTo(frame, 28);
        target.GetAddressBytes().CopyTo(frame, 38);
        return frame;
    }

    /// <param name="Mac">The host that replied last.</param>
    /// <param name="LastReplyAt">The time of that reply.</param>
    /// <param name="OtherMac">The other host that replied before it, if any.</param>
    /// <param name="ConflictSince">The time at which the two began to reply alternately.</param>
    /// <param name="OtherReplyAt">The time of the other host's last reply.</param>
    private readonly record struct Claim(string Mac, long LastReplyAt, string? OtherMac, long ConflictSince, long OtherReplyAt);
}
