using HaActors.Actors.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// A server's state when its backend last evaluated it. Kept across reloads, so that a state change during a reload is detected and slow
/// starts continue.
/// </summary>
/// <param name="IsUp">According to its check and its agent.</param>
/// <param name="Serves">Up and not in maintenance.</param>
/// <param name="History">Its up and down transitions.</param>
/// <param name="SlowStartSince">
/// When its slow start began, from <see cref="TimeProvider.GetTimestamp"/>. Null if it has its full weight.
/// </param>
internal sealed record LastServerState(bool IsUp, bool Serves, ServerHistory History, long? SlowStartSince)
{
    /// <summary>The database role that its check required, if any.</summary>
    public DatabaseRole? Role { get; init; }
}
