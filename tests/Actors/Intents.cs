using HaActors.Actors.Intent;

namespace HaActors.Actors.Tests;

internal static class Intents
{
    /// <summary>The intent after one more command.</summary>
    public static OperatorIntent With(
        this OperatorIntent intent, string kind, string subject, string value, long now = 1, string node = "h1")
    {
        var key = new IntentKey(kind, subject);
        return intent.Merge([IntentEntry.CreateNext(intent.Entries.GetValueOrDefault(key), key, value, now, node)]);
    }

    public static OperatorIntent Merge(this OperatorIntent intent, OperatorIntent other) => intent.Merge(other.Entries.Values);
}
