using System.Diagnostics;

namespace HaActors.Lab.Measure;

/// <summary>
/// Counts attempts and records the longest outage, from the start of one success to the start of the next. Not thread-safe.
/// </summary>
internal sealed class GapCounter(string address)
{
    private long _lastSuccessAt = Stopwatch.GetTimestamp();
    private bool _lostSince;
    private int _sent;
    private int _lost;
    private TimeSpan _longest;

    public void Record(long start, bool success)
    {
        _sent++;
        if (!success)
        {
            _lost++;
            _lostSince = true;
            return;
        }

        UpdateLongestGap(start);
        (_lastSuccessAt, _lostSince) = (start, false);
    }

    public Gap GetResult()
    {
        UpdateLongestGap(Stopwatch.GetTimestamp());
        return new Gap(address, _sent, _lost, _longest) { IsOngoing = _lostSince };
    }

    private void UpdateLongestGap(long end)
    {
        var gap = Stopwatch.GetElapsedTime(_lastSuccessAt, end);
        _longest = _lostSince && gap > _longest ? gap : _longest;
    }
}
