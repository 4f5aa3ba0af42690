using System.Diagnostics;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>Prints the steps of a scenario as they happen and records failed checks.</summary>
public sealed class ScenarioReporter
{
    /// <summary>The time between progress updates while waiting.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>How much longer a condition is awaited unless <see cref="IsStrict"/> is set.</summary>
    private static readonly TimeSpan ExtraWait = TimeSpan.FromSeconds(60);

    private readonly ScenarioConsole _console = new();
    private readonly List<string> _failures = [];
    private readonly List<(string Step, string Figure)> _measurements = [];
    private readonly long _start = Stopwatch.GetTimestamp();
    private int _checks;
    private string _step = "";

    /// <summary>False if only wrong behaviour fails a check. An exceeded time limit is then reported, and waits are longer.</summary>
    public bool IsStrict { get; init; } = true;

    /// <summary>The failed checks so far, each with its step.</summary>
    public IReadOnlyList<string> Failures => _failures;

    public void Step(string title)
    {
        _step = title;
        _console.WriteTitle(title);
    }

    public void Log(string text) => _console.WriteLine($"   {text}");

    /// <summary>Records a measurement of this step for the final summary.</summary>
    public void RecordMeasurement(string measurement) => _measurements.Add((_step, measurement));

    /// <summary>Records the result of one check.</summary>
    public void Check(bool passed, string description)
    {
        _checks++;
        _console.WriteCheck(passed, description);
        if (!passed)
            _failures.Add($"{_step}: {description}");
    }

    /// <summary>Checks or reports a result that depends on the speed of the machine. See <see cref="IsStrict"/>.</summary>
    public void CheckSpeed(bool isFastEnough, string description)
    {
        if (IsStrict)
            Check(isFastEnough, description);
        else
            Log($"{(isFastEnough ? "time" : "slow"),-6} {description}");
    }

    /// <summary>Like <see cref="CheckSpeed"/>, for a duration and its limit.</summary>
    public void CheckDuration(TimeSpan took, TimeSpan limit, string description) =>
        CheckSpeed(took <= limit, $"{description}: {Format(took)} (target {Format(limit)})");

    /// <summary>Polls a condition and records whether it became true in time.</summary>
    /// <returns>The elapsed time.</returns>
    public TimeSpan Await(TimeSpan limit, string description, Func<bool> condition)
    {
        if (!IsStrict)
            limit += ExtraWait;
        var start = Stopwatch.GetTimestamp();
        var shown = TimeSpan.Zero;
        bool passed;
        while (!(passed = condition()) && Stopwatch.GetElapsedTime(start) is var waited && waited < limit)
        {
            if (waited - shown > RefreshInterval)
                _console.ShowProgress(description, shown = waited);
            Thread.Sleep(PollInterval);
        }

        var took = Stopwatch.GetElapsedTime(start);
        Check(passed, passed ? $"{description} (after {took.TotalSeconds:0.00} s)" : $"{description}: not within {limit.TotalSeconds:0} s");
        return took;
    }

    /// <summary>Like <see cref="Await"/>, for a condition that the rest of the scenario depends on.</summary>
    /// <exception cref="LabException">The condition did not become true in time, which ends the scenario.</exception>
    public TimeSpan Require(TimeSpan limit, string description, Func<bool> condition)
    {
        var before = _failures.Count;
        var took = Await(limit, description, condition);
        return _failures.Count == before ? took : throw new LabException("the scenario cannot continue");
    }

    /// <summary>Prints the measurements and the result. Returns true if every check passed.</summary>
    /// <param name="share">
    /// The CPU times of the scenario's processes. If they were starved, that is reported as the likely cause of failures.
    /// </param>
    /// <param name="logFile">The file with the nodes' logs, if there is one.</param>
    public bool PrintSummary(CpuSchedulingStats share, string? logFile = null)
    {
        _console.WriteLine();
        var width = _measurements.Select(pair => pair.Step.Length).DefaultIfEmpty().Max();
        foreach (var (step, measurement) in _measurements)
            _console.WriteLine($"{step.PadRight(width)}  {measurement}");
        foreach (var failure in _failures)
            _console.WriteResult(false, $"did not hold: {failure}");
        if (_failures.Count > 0 && share.IsStarved)
        {
            _console.WriteResult(false, $"The likely cause is this machine: the lab's programs waited {share.Waited.TotalSeconds:0} s for "
                + $"a processor, and ran for {share.Ran.TotalSeconds:0} s. Run it again when the machine is less busy.");
        }

        if (logFile is not null)
            _console.WriteLine($"The nodes' logs are in {logFile}");
        _console.WriteResult(
            _failures.Count == 0,
            $"{_checks - _failures.Count} of {_checks} checks held in {Stopwatch.GetElapsedTime(_start).TotalSeconds:0} s");
        return _failures.Count == 0;
    }

    private static string Format(TimeSpan time) => time.TotalSeconds < 1 ? $"{time.TotalMilliseconds:0} ms" : $"{time.TotalSeconds:0.#} s";
}
