using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Routing;

/// <summary>Reads <c>ha.userlists</c> and htpasswd files. Errors never quote an entry, which may hold a plain password.</summary>
internal static class UserListReader
{
    public static Dictionary<string, UserList> Read(Section ha) =>
        ha.GetEntries(ConfigSchema.UserLists).ToDictionary(entry => entry.Key, entry => ReadList(new Section(ha.Reading, entry.Value)));

    /// <exception cref="FormatException">The file is unreadable or invalid.</exception>
    public static UserList ReadFile(string file, Action<string> onFile)
    {
        onFile(file);
        return ListScope.Once(file, () => new UserList(AddFile([], file, _ => { })));
    }

    /// <summary>
    /// Adds the users of an htpasswd file to the given dictionary and returns that dictionary. An empty file admits no user.
    /// </summary>
    /// <exception cref="FormatException">The file is unreadable or invalid.</exception>
    public static Dictionary<string, string> AddFile(Dictionary<string, string> hashes, string file, Action<string> onFile)
    {
        if (ListSource.IsDownload(file))
            throw new FormatException("a password file cannot be downloaded");
        onFile(file);
        foreach (var line in ListFile.Read(file, maxBytes: 4 << 20))
        {
            if (AddUser(hashes, line.Text) is { } error)
                throw new FormatException($"line {line.Number} of {file}: {error}");
        }

        return hashes;
    }

    /// <summary>Reads a site's <c>password-file</c>. Returns null after an error, or if an offline check skips the file.</summary>
    public static UserList? ReadPasswordFile(ConfigReadContext reading, ConfigScalar file)
    {
        if (file.Text.StartsWith('/') && reading.TrySkip(file.Text))
            return null;
        var call = new ActionSyntax([], RuleKind.BackendRequest, reading, file.Path);
        return RuleErrors.ParseOrReport(reading, file, () => call.ReadUsers(file.Text));
    }

    /// <param name="name">The file, or the name in <c>ha.userlists</c>.</param>
    public static void AdviseOnHashes(ConfigReadContext reading, string name, UserList? users)
    {
        if (users?.Hashes.Values.Any(PasswordHash.IsApacheMd5) != true)
            return;
        var list = name.StartsWith('/') ? reading.OriginalOf(name) : $"ha.userlists.{name}";
        reading.Warnings.Add($"{list} has MD5 hashes ($apr1$). They work, but are quick to crack if they leak; "
            + "set these passwords again with htpasswd -B, which uses bcrypt");
    }

    private static UserList ReadList(Section section)
    {
        var (hashes, reading) = (new Dictionary<string, string>(), section.Reading);
        var (hasUsers, hasFile) = (section.Find("users") is not null, section.Find("file") is not null);
        if (!hasUsers && !hasFile)
            reading.Fail(section.Path, null, "must have users, a file or both", section.Source);
        foreach (var user in hasUsers ? section.GetList("users") : [])
        {
            if (AddUser(hashes, user.Text) is { } error)
                reading.Fail(user, error);
        }

        if (hasFile && section.GetScalar("file") is { } file && !reading.TrySkip(file.Text))
            RuleErrors.ParseOrReport(reading, file, () => AddFile(hashes, file.Text, read => reading.RecordList(file.Path, read)));
        section.RejectUnknownKeys();
        return new UserList(hashes);
    }

    /// <returns>The error, or null.</returns>
    private static string? AddUser(Dictionary<string, string> hashes, string entry)
    {
        // Ignore any further fields, because nginx allows a comment as a third field.
        if (entry.Split(':') is not [{ Length: > 0 and <= 255 } name, var hash, ..] || name.Any(char.IsControl) || name != name.Trim())
            return "must be NAME:HASH";
        if (!PasswordHash.IsSupported(hash))
            return $"user {name} needs a bcrypt, SHA-crypt or yescrypt hash; create one with htpasswd -B";
        return hashes.TryAdd(name, hash) ? null : $"user {name} is listed twice";
    }
}
