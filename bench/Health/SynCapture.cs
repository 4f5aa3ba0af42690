using System.Diagnostics;

namespace HaActors.Bench.Health;

/// <summary>The checks observed in a period.</summary>
/// <param name="Checks">The number of checks that started.</param>
/// <param name="Intervals">The milliseconds between consecutive checks of the same server, for all servers.</param>
internal sealed record ObservedChecks(long Checks, double[] Intervals);

/// <summary>
/// Observes the start of every check externally, in the same way for every contender. tcpdump(8) captures each SYN on loopback with a
/// kernel timestamp, so neither the checker's later behaviour nor delays in this process matter.
/// </summary>
internal sealed class SynCapture : IDisposable
{
    // The sizes of the headers in pcap-savefile(5). The file header has a byte order mark, which is always native here. Each packet's
    // header holds seconds, microseconds, the captured length and the original length.
    private const int FileHeader = 24;
    private const int PacketHeader = 16;
    private const int ServerAddress = 14 + 16;      // Ethernet's header, then IPv4's destination

    private readonly Process _tcpdump;
    private readonly long[] _lastAt;
    private readonly List<double> _intervals = [];
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _listens = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _stderr = "";
    private bool _isCounting;
    private long _checks;

    /// <exception cref="BenchException">tcpdump does not listen.</exception>
    public SynCapture(int servers, int port)
    {
        _lastAt = new long[servers];
        _tcpdump = Tools.StartOnCpus(
            Environment.ProcessorCount > 1 ? $"1-{Environment.ProcessorCount - 1}" : "0",
            "tcpdump",
            "-i",
            "lo",
            "-n",
            "-s",
            "64",
            "-B",
            "32768",
            "-U",
            "-w",
            "-",
            $"tcp dst port {port} and tcp[tcpflags] & (tcp-syn|tcp-ack) == tcp-syn");
        _tcpdump.ErrorDataReceived += (_, line) =>
        {
            _stderr += line.Data + "\n";
            if (_stderr.Contains("listening on", StringComparison.Ordinal))
                _listens.TrySetResult();
        };
        _tcpdump.BeginErrorReadLine();
        new Thread(ReadPackets) { IsBackground = true }.Start();
        if (!_listens.Task.Wait(TimeSpan.FromSeconds(30)))
            throw new BenchException($"tcpdump does not listen: {_stderr.Trim()}");
    }

    /// <summary>Collects checks for the given time.</summary>
    public ObservedChecks ObserveChecks(TimeSpan duration)
    {
        lock (_gate)
        {
            _intervals.Clear();
            Array.Clear(_lastAt);
            _checks = 0;
            _isCounting = true;
        }

        Thread.Sleep(duration);
        lock (_gate)
        {
            _isCounting = false;
            return new ObservedChecks(_checks, [.. _intervals]);
        }
    }

    public void Dispose()
    {
        Tools.Stop(_tcpdump);
        _tcpdump.Dispose();
    }

    private void ReadPackets()
    {
        Stream stream = new BufferedStream(_tcpdump.StandardOutput.BaseStream, 1 << 16);
        var bytes = new byte[1 << 16];
        try
        {
            stream.ReadExactly(bytes, 0, FileHeader);
            while (true)
            {
                stream.ReadExactly(bytes, 0, PacketHeader);
                var microseconds = (BitConverter.ToUInt32(bytes, 0) * 1_000_000L) + BitConverter.ToUInt32(bytes, 4);
                stream.ReadExactly(bytes, 0, BitConverter.ToInt32(bytes, 8));
                RecordCheck(CheckedServers.IndexOf(bytes.AsSpan(ServerAddress, 4)), microseconds);
            }
        }
        catch (Exception error) when (error is EndOfStreamException or IOException or ObjectDisposedException)
        {
            // The capture was stopped.
        }
    }

    private void RecordCheck(int server, long microseconds)
    {
        lock (_gate)
        {
            if (!_isCounting)
                return;
            _checks++;
            ref var last = ref _lastAt[server];
            if (last != 0)
                _intervals.Add((microseconds - last) / 1000.0);
            last = microseconds;
        }
    }
}
