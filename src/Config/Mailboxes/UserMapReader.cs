using System.Text;
using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>Reads the file of <c>ha.mailboxes.map</c>. Each line is <c>USER HOST</c> or <c>@DOMAIN HOST</c>.</summary>
internal sealed class UserMapReader(MailboxRules rules, HostNames hosts)
{
    // A wrong file must not produce one error per line.
    private const int MaxErrors = 10;

    // A reload merges the file with the cluster's, in which the same user may be spelled differently.
    private const string MergeAdvice = "; if your file lacks one of these lines, config fetch gets the cluster's version";

    private readonly Dictionary<ulong, string> _entries = [];
    private readonly Dictionary<ulong, int> _lineNumbers = [];
    private readonly Dictionary<string, string?> _hostsByText = [];

    /// <summary>Returns the rules with the map.</summary>
    public static MailboxRules Read(ConfigReadContext reading, ConfigScalar file, MailboxRules rules, HostNames hosts)
    {
        if (!file.Text.StartsWith('/'))
        {
            reading.Fail(file, "must be an absolute path");
            return rules;
        }

        reading.RecordFile(file.Path, file.Text);
        var reader = new UserMapReader(rules, hosts);
        var errors = 0;
        foreach (var line in reading.ReadFile(file, name => InputFile.ReadLines(name)) ?? [])
        {
            if (reader.TryAdd(line) is { } rule && ++errors <= MaxErrors)
                reading.Fail(file.Path, line.Text, rule, $"{file.Text}:{line.Number}");
        }

        if (reader._entries.Count <= UserMap.MaxEntries && reader._entries.Values.Distinct().Count() <= MailboxRules.MaxHosts)
            return rules.WithMap(reader._entries);
        reading.Fail(file, $"must have at most {UserMap.MaxEntries} entries and {MailboxRules.MaxHosts} hosts; use @DOMAIN");
        return rules;
    }

    /// <summary>Returns the rule that the line breaks, or null.</summary>
    private string? TryAdd(FileLine line)
    {
        var words = line.Text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).TakeWhile(word => word[0] != '#').ToArray();
        if (words is not [var user, var text] || user == "@")
            return "must be \"USER HOST\" or \"@DOMAIN HOST\"";
        if (!_hostsByText.TryGetValue(text, out var host))
            _hostsByText[text] = host = hosts.Find(text);
        if (host is null)
            return $"its second word {hosts.Rule}";
        if (user.Contains('*') || (rules.MasterSeparator.Length > 0 && user.Contains(rules.MasterSeparator[0])))
            return "must name one user, without * or the master separator; for a whole domain, write @DOMAIN";
        var name = Encoding.UTF8.GetBytes(user);
        if (name.Length > UserName.MaxLength)
            return $"must have a name of at most {UserName.MaxLength} bytes";

        var hash = UserMap.Hash(UserName.Normalize(name, rules, stackalloc byte[UserName.MaxKeyLength]));
        if (_entries.TryAdd(hash, host))
            _lineNumbers[hash] = line.Number;
        return _entries[hash] == host ? null : $"must not contradict line {_lineNumbers[hash]}, which names {_entries[hash]}{MergeAdvice}";
    }
}
