namespace HaActors.Config.Values;

/// <summary>Reads the user that a block's programs run as.</summary>
internal static class ScriptUserReader
{
    public const string Key = "script-user";

    /// <returns>ACCOUNT or ACCOUNT:GROUP; empty if neither the block nor the node sets one.</returns>
    public static string Read(Section section) => ReadAccount(section, Key) ?? section.Reading.ScriptUser;

    /// <returns>ACCOUNT or ACCOUNT:GROUP; null if the key is empty.</returns>
    public static string? ReadAccount(Section section, string key)
    {
        if (section.GetScalar(key) is not { Text.Length: > 0 } user)
            return null;
        if (user.Text.Split(':') is { Length: <= 2 } parts && parts.All(Names.IsAccountName))
            return user.Text;
        section.Reading.Fail(
            user,
            "must be ACCOUNT, \"ACCOUNT:GROUP\" or empty; each has 1-32 letters, digits, '-', '_' or '.', and starts with a letter or '_'");
        return "";
    }
}
