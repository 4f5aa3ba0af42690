namespace HaActors.Host.Alerts;

/// <summary>
/// The keys of the alerts that sites have beside that of their servers, as in <c>site shop.example.com on server app:80</c>.
/// </summary>
internal static class SiteAlertKey
{
    private const string Group = "site ", BeforeCause = " on ";

    /// <summary>The key of the sites that wait for their alert. No entry has it.</summary>
    public static string OfUnsent(string cause) => $"{Group}outage{BeforeCause}{cause}";

    public static bool IsUnsent(string key) => key == OfUnsent(CauseOf(key));

    /// <summary>Returns the key of the servers' finding, or any other key unchanged.</summary>
    public static string CauseOf(string key) =>
        key.StartsWith(Group, StringComparison.Ordinal) ? key.Split(BeforeCause, 2)[^1] : key;

    /// <summary>Returns a key for a message about a site, and any others that have changed with it.</summary>
    /// <param name="key">That of the cause, or of another of its alerts.</param>
    /// <param name="isOpen">Receivers close an alert by its key, so that of an open one must not be used.</param>
    public static string Create(string site, string key, Func<string, bool> isOpen) => Enumerable.Range(1, int.MaxValue - 1)
        .Select(number => $"{Group}{site}{(number == 1 ? "" : $" #{number}")}{BeforeCause}{CauseOf(key)}")
        .First(each => !isOpen(each) && !IsUnsent(each));
}
