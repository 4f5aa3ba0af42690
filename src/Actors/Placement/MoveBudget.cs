using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>
/// Counts the VIP moves made in the last interval, to determine how many moves the next plan may make. Owned by the planner actor.
/// </summary>
internal sealed class MoveBudget(PlacementSettings settings, TimeProvider time)
{
    private readonly Queue<(long At, int Moves)> _spent = new();

    public int Remaining
    {
        get
        {
            while (_spent.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= settings.MoveInterval)
                _spent.Dequeue();

            return Math.Max(0, settings.MaxMoves - _spent.Sum(spent => spent.Moves));
        }
    }

    public void Configure(PlacementSettings next) => settings = next;

    public void RecordMoves(int moves)
    {
        if (moves > 0)
            _spent.Enqueue((time.GetTimestamp(), moves));
    }
}
