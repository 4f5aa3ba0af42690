using System.Diagnostics;

namespace HaActors.Bench.Fuzz;

/// <summary>Runs a parser on generated inputs, which are deterministic for a seed, and detects crashes, hangs and memory growth.</summary>
internal sealed class Fuzzer(FuzzTarget target, int seed)
{
    /// <summary>
    /// The time limit for parsing one input, in both wall-clock and CPU time. It is a thousand times what the slowest parser needs, because
    /// the machine may be busy.
    /// </summary>
    private static readonly TimeSpan HangThreshold = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The most bytes that a parser may allocate for one input. Parsers that build trees from text allocate a few hundred kB.
    /// </summary>
    private const long MaxAllocatedPerInput = 64 * 1024 * 1024;

    /// <summary>The most bytes that a parser may still retain after the last input.</summary>
    private const long MaxRetainedBytes = 64 * 1024 * 1024;

    private readonly HashSet<long> _paths = [];
    private readonly byte[] _input = new byte[target.MaxLength];
    private readonly byte[] _copy = new byte[target.MaxLength];
    private int _length;
    private volatile string? _finding;
    private long _done;

    /// <summary>The number of inputs parsed so far. Can be read from any thread.</summary>
    public long Done => Volatile.Read(ref _done);

    /// <summary>The number of distinct code paths that the inputs took.</summary>
    public int PathCount { get; private set; }

    /// <summary>The input that is being parsed or, after a failure, the input that caused it.</summary>
    public ReadOnlySpan<byte> Input => _copy.AsSpan(0, _length);

    /// <param name="isAlone">True if nothing else runs in this process, so that retained memory can be attributed to the parser.</param>
    /// <returns>A one-sentence description of the problem; null if none was found.</returns>
    public string? Run(long inputs, bool isAlone = true)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var worker = new Thread(() => FuzzInputs(inputs)) { IsBackground = true, Name = $"fuzz {target.Name}" };
        worker.Start();
        var (last, since, used) = (-1L, 0L, TimeSpan.Zero);
        while (!worker.Join(TimeSpan.FromMilliseconds(200)))
        {
            if (Done != last)
                (last, since, used) = (Done, Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
            else if (Stopwatch.GetElapsedTime(since) > HangThreshold && Environment.CpuUsage.TotalTime - used > HangThreshold)
                return $"hangs for {HangThreshold.TotalSeconds:0} s";
        }

        // Do not count the fuzzer's own memory against the parser.
        PathCount = _paths.Count;
        _paths.Clear();
        _paths.TrimExcess();
        var retained = GC.GetTotalMemory(forceFullCollection: true) - before;
        return _finding ?? (isAlone && retained > MaxRetainedBytes ? $"keeps {retained / 1_000_000} MB" : null);
    }

    private void FuzzInputs(long inputs)
    {
        var mutator = new Mutator(target, seed);
        for (var i = 0L; i < inputs && _finding is null; i++)
        {
            _length = mutator.WriteNextInput(_input);
            _input.AsSpan(0, _length).CopyTo(_copy);
            var allocated = GC.GetAllocatedBytesForCurrentThread();
            try
            {
                if (_paths.Add(target.Parse(_input.AsSpan(0, _length))))
                    mutator.AddToCorpus(Input);
            }
            catch (Exception error)
            {
                _finding = $"throws {error}";
            }

            allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;
            if (allocated > MaxAllocatedPerInput)
                _finding ??= $"allocates {allocated / 1_000_000} MB";
            Volatile.Write(ref _done, i + 1);
        }
    }
}
