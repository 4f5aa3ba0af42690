namespace HaActors.Lab.Network.Rough;

/// <summary>
/// Steps the wall clock of one process, using libfaketime (Debian package libfaketime) to intercept clock_gettime(CLOCK_REALTIME), time and
/// gettimeofday. Time namespaces cover only the monotonic clocks (time_namespaces(7)), and stepping the machine's clock would affect more
/// than the lab. Clocks that an operator cannot step are unchanged.
/// </summary>
public sealed class SteppedClock
{
    private readonly string _file;

    private SteppedClock(string file) => _file = file;

    /// <summary>The path of libfaketime; null if it is not installed.</summary>
    public static string? Library { get; } =
        Directory.Exists("/usr/lib")
            ? Directory.EnumerateDirectories("/usr/lib", "*-linux-gnu")
                .Select(folder => $"{folder}/faketime/libfaketimeMT.so.1")
                .FirstOrDefault(File.Exists)
            : null;

    /// <summary>The longest time until the process notices that its clock was stepped.</summary>
    public static TimeSpan Delay { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Makes a node use a clock that the lab can step, beginning with the node's next start.</summary>
    /// <exception cref="LabException">libfaketime is not installed.</exception>
    public static SteppedClock AttachTo(LabNode node)
    {
        var clock = new SteppedClock(Path.Combine(LabNetwork.StateFolder, $"{node.Name}.clock"));
        clock.Step(TimeSpan.Zero);
        node.Environment.AddRange([
            $"LD_PRELOAD={Library ?? throw new LabException("libfaketime is not installed: apt-get install libfaketime")}",
            $"FAKETIME_TIMESTAMP_FILE={clock._file}",
            $"FAKETIME_CACHE_DURATION={Delay.TotalSeconds:0}",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            // Without this setting, pthread_cond_timedwait returns immediately, because libfaketime 0.9.10 computes its monotonic time from
            // the faked clock. Every timed wait would spin and starve the node. Stepping a real clock does not affect such waits.
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ]);
        return clock;
    }

    /// <summary>Sets the clock's offset from the real time, in whole seconds.</summary>
    public void Step(TimeSpan offset)
    {
        var tempFile = $"{_file}.new";
        File.WriteAllText(tempFile, $"{offset.TotalSeconds:+0;-0;+0}\n");
        File.Move(tempFile, _file, overwrite: true);    // atomic replacement
    }
}
