using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Writes rules and the ACLs that they use. An ACL is renamed if two sections use the same name for different tests.</summary>
internal sealed class RuleWriter(HoconBlock frontend)
{
    private static readonly string[] ReservedWords = ["and", "or", "not", "if", "unless"];

    private readonly Dictionary<string, string> _names = [];
    private readonly HashSet<string> _usedNames = frontend.Has("acls") ? [.. frontend.GetOrAddBlock("acls").Keys] : [];

    public void Write(string key, IReadOnlyCollection<ImportedRule> rules)
    {
        if (rules.Count > 0)
        {
            frontend.SetList(key, rules.Where(rule => rule.When != Formula.False)
                .Select(rule =>
                    new HoconItem(rule.When == Formula.True ? rule.Text : $"{rule.Text} if {WriteCondition(rule.When)}", rule.At)));
        }
    }

    /// <summary>Writes the ACLs of a condition and returns the condition's text.</summary>
    public string WriteCondition(Formula when)
    {
        foreach (var acl in when.Acls)
            GetOrWriteAcl(acl);
        return when.Write(GetOrWriteAcl);
    }

    private string GetOrWriteAcl(ImportedAcl acl)
    {
        if (_names.TryGetValue(acl.Key, out var known))
            return known;
        var name = ImportNames.Sanitize(acl.Name);
        if (ReservedWords.Contains(name))
            name = $"acl-{name}";
        var free = name;
        for (var i = 2; !_usedNames.Add(free); i++)
            free = $"{name}-{i}";
        _names[acl.Key] = free;
        var acls = frontend.GetOrAddBlock("acls");
        if (acl.Lines is [var line])
            acls.SetQuoted(free, line.ToString(), acl.At[0]);
        else
            acls.SetList(free, acl.Lines.Zip(acl.At, (text, at) => new HoconItem(text.ToString(), at)));
        return free;
    }
}
