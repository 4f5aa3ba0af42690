using HaActors.Proxy.Core;

namespace HaActors.Proxy.Content;

/// <summary>The part of the budget that traffic leaves for stored content. Thread-safe.</summary>
internal interface IMemoryRoom
{
    ResourceBudget Budget { get; }

    /// <summary>Evicts content until the budget has room for more bytes. Returns false if it still has none.</summary>
    bool TryMakeRoom(int bytes);
}
