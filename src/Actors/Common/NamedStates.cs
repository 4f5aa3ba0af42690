namespace HaActors.Actors.Common;

/// <summary>Operations on the state that an actor keeps for each backend, VIP or track.</summary>
internal static class NamedStates
{
    /// <summary>Removes the entries with other names.</summary>
    public static void Retain<T>(this Dictionary<string, T> states, IEnumerable<string> names)
    {
        foreach (var name in states.Keys.Except(names))
            states.Remove(name);
    }
}
