namespace HaActors.Tests.Shared;

/// <summary>A monotonic clock that the test sets.</summary>
internal sealed class SteppedClock : TimeProvider
{
    public long Seconds { get; set; }

    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => Seconds;
}
