namespace HaActors.Actors.Traffic;

/// <summary>Persists bans for the next start of the node.</summary>
public interface IBanStore
{
    /// <summary>Replaces the stored bans. Does not wait for the disk.</summary>
    void Write(IReadOnlyCollection<Ban> bans);
}
