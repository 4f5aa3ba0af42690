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

    private readonly ScenarioConsole _console = new();
    private readonly List<string> _failures = [];
    private readonly List<(string Step, string Figure)> _measurements = [];
    private readonly long _start = Stopwatch.GetTimestamp();
    private int _checks;
    private string _step = "";

    /// <summary>The factor by which a measurement may exceed its limit. Use more than 1 on a shared machine.</summary>
    public double ToleranceFactor { get; init; } = 1;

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

    /// <summary>Checks that a duration is within its limit.</summary>
    public void CheckDuration(TimeSpan took, TimeSpan limit, string description) =>
        Check(took <= limit * ToleranceFactor, $"{description} within {limit.TotalSeconds:0} s");

    /// <summary>Polls a condition and records whether it became true in time.</summary>
    /// <returns>The elapsed time.</returns>
    public TimeSpan Await(TimeSpan limit, string description, Func<bool> condition)
    {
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
    public bool PrintSummary(CpuSchedulingStats share)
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

        _console.WriteResult(
            _failures.Count == 0,
            $"{_checks - _failures.Count} of {_checks} checks held in {Stopwatch.GetElapsedTime(_start).TotalSeconds:0} s");
        return _failures.Count == 0;
    }
}
