namespace HaActors.Net.Model.Vips;

/// <summary>
/// Why a backup does or does not replace a silent host before the protocol's timeout, in order of increasing caution. Node reports carry
/// the names.
/// </summary>
public enum TakeoverReason
{
    ForcedOn,
    Harmless,
    NoHeartbeats,
    RelayUntested,
    FalseTakeover,
    RelayBlocked,
    Database,
    NoRelay,
    Program,
    Provider,
    ForcedOff,
}
