using System.Text;
using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>Reads the file of <c>ha.mailboxes.map</c>. Each line has a user or <c>@DOMAIN</c>, and a host or <c>hold</c>.</summary>
internal sealed class UserMapReader(MailboxRules rules, HostNames hosts)
{
    public const string Path = "ha.mailboxes.map";

    // A wrong file must not produce one error per line.
    private const int MaxErrors = 10;

    // A reload merges the file with the cluster's, in which the same user may be spelled differently.
    private const string MergeAdvice = "; if your file lacks one of these lines, config fetch gets the cluster's version";

    private readonly Dictionary<ulong, string> _entries = [];
    private readonly Dictionary<ulong, string> _names = [];
    private readonly Dictionary<ulong, ulong> _domains = [];
    private readonly Dictionary<ulong, int> _lineNumbers = [];
    private readonly Dictionary<string, string?> _hostsByText = [];

    /// <summary>True if a line for a user without a domain would apply to logins, but never to the recipients of mail.</summary>
    public bool NeedsDomains { get; init; }

    /// <summary>True if a name has one local mailbox in all domains, so that its lines must agree on the server.</summary>
    public bool NeedsOneHostPerName { get; init; }

    public void Read(ConfigReadContext reading, ConfigScalar file)
    {
        if (!file.Text.StartsWith('/'))
        {
            reading.Fail(file, "must be an absolute path");
            return;
        }

        reading.RecordList(file.Path, file.Text, FileEncodings.CommentAfterWords());
        var errors = 0;
        var lines = reading.ReadFile(file, name => InputFile.ReadLines(RejectOversized(name))) ?? [];
        foreach (var line in lines)
        {
            if (TryAdd(line) is { } rule && ++errors <= MaxErrors)
                reading.Fail(file.Path, line.Text, rule, $"{file.Text}:{line.Number}");
        }

        if (errors == 0)
            ReportUnmatchedLines(reading, file, lines);

        if (_entries.Count > UserMap.MaxEntries || _entries.Values.Except([MailboxRules.Hold]).Count() > MailboxRules.MaxHosts)
            reading.Fail(file, $"must have at most {UserMap.MaxEntries} entries and {MailboxRules.MaxHosts} hosts; use @DOMAIN");
    }

    /// <summary>Returns the rules with the map.</summary>
    public MailboxRules GetRules(bool ignoresDomain) => ignoresDomain
        ? (rules with { IgnoresDomain = true }).WithMap(_entries.UnionBy(_names, entry => entry.Key).ToDictionary())
        : rules.WithMap(_entries);

    /// <inheritdoc cref="MailboxSettings.MapDomains"/>
    public byte[]? ListDomains()
    {
        if (rules.Storage != MailStorage.Local)
            return null;
        var domains = _domains.AsEnumerable();
        if (NeedsOneHostPerName)
        {
            domains = _domains.Keys.Select(key => KeyValuePair.Create(key, MailboxSettings.RepeatedEntry))
                .Concat(_names.Keys.Select(key => KeyValuePair.Create(key, 0UL)));
        }

        return [.. domains.OrderBy(entry => entry.Key).SelectMany(entry => BitConverter.GetBytes(entry.Value))];
    }

    private static string[] SplitWords(FileLine line) =>
        [.. line.Text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).TakeWhile(word => word[0] != '#')];

    private static string? FindNameFault(FileLine line) => SplitWords(line) is [var name, ..] ? MapNames.FindFault(name) : null;

    // Release 0.13 accepted these lines, so a node that has run with them still starts.
    private static void ReportUnmatchedLines(ConfigReadContext reading, ConfigScalar file, IEnumerable<FileLine> lines)
    {
        var unmatched = lines.Where(line => FindNameFault(line) is not null).Take(MaxErrors).ToList();
        var original = reading.OriginalOf(file.Text);
        var isCorrected = unmatched.Count > 0 && original != file.Text && File.Exists(original)
            && !FilePreview.Any(original, line => FindNameFault(line) is not null);
        foreach (var line in unmatched)
        {
            var error = new ConfigError(file.Path, line.Text, FindNameFault(line)!, $"{original}:{line.Number}");
            reading.FailUndecided(error with { IsCorrectedHere = isCorrected });
        }
    }

    /// <summary>Returns the rule that the line breaks, or null.</summary>
    private string? TryAdd(FileLine line)
    {
        if (SplitWords(line) is not [var user, var text] || user == "@")
            return "must be \"USER HOST\", \"@DOMAIN HOST\" or \"USER hold\"";
        if (!_hostsByText.TryGetValue(text, out var host))
            _hostsByText[text] = host = text == MailboxRules.Hold ? text : hosts.Find(text);
        if (host is null)
            return $"its second word {hosts.Rule}";
        if (user.Contains('*') || (rules.MasterSeparator.Length > 0 && user.Contains(rules.MasterSeparator[0])))
            return "must name one user, without * or the master separator; for a whole domain, write @DOMAIN";
        if (NeedsOneHostPerName && user[0] == '@')
            return "must name one user, because with hash-domain = off a user has the same mailbox in all domains";
        var name = Encoding.UTF8.GetBytes(user);
        if (name.Length > UserName.MaxLength)
            return $"must have a name of at most {UserName.MaxLength} bytes";

        var key = UserName.Normalize(name, rules, stackalloc byte[UserName.MaxKeyLength]);
        if (NeedsDomains && UserName.DomainOf(key).IsEmpty)
        {
            return "must have a domain, because recipients of mail have one; add it, or set ha.mailboxes.default-domain "
                + "or hash-domain = off";
        }

        // The first line for a name counts for its other domains, unless another line holds that name.
        var ofName = UserMap.Hash(UserName.WithAnyDomain(key, stackalloc byte[UserName.MaxKeyLength]));
        if (NeedsOneHostPerName && !_lineNumbers.TryAdd(ofName, line.Number) && _names[ofName] != host)
            return $"must not contradict line {_lineNumbers[ofName]}, which names {_names[ofName]} for the same user{MergeAdvice}";
        if (user[0] != '@' && (host == MailboxRules.Hold || !_names.ContainsKey(ofName)))
            _names[ofName] = host;
        var hash = UserMap.Hash(key);
        _domains[hash] = UserMap.Hash(UserName.DomainOf(key));
        if (_entries.TryAdd(hash, host))
            _lineNumbers[hash] = line.Number;
        return _entries[hash] == host ? null : $"must not contradict line {_lineNumbers[hash]}, which names {_entries[hash]}{MergeAdvice}";
    }

    // Reading a map with millions of lines would take a gigabyte. Repeated lines are no entries, so counting lines is not enough.
    private string RejectOversized(string file)
    {
        var trial = new UserMapReader(rules, hosts);
        var errors = 0;
        return FilePreview.Any(file, line => line.Number > UserMap.MaxEntries) && FilePreview.Any(file, IsBeyondLimit)
            ? throw new InputFileException(file, $"a map must have at most {UserMap.MaxEntries} entries; use @DOMAIN", InputFault.TooLarge)
            : file;

        bool IsBeyondLimit(FileLine line)
        {
            errors += trial.TryAdd(line) is null ? 0 : 1;
            return trial._entries.Count + errors > UserMap.MaxEntries;
        }
    }
}
