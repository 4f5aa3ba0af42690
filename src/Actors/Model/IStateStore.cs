namespace HaActors.Actors.Model;

/// <summary>Keeps a value across restarts of the process.</summary>
public interface IStateStore<in T>
{
    /// <summary>Replaces the stored value. Calls take effect in order, and the store retries a failed write.</summary>
    /// <returns>Null once the value is durable; otherwise the reason why the first attempt failed.</returns>
    Task<string?> SaveAsync(T value);
}
