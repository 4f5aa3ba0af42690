using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>The ACLs of a section, and the conditions that combine them (HAProxy manual, sections 7.1 and 7.2).</summary>
internal sealed class SectionAcls(HaproxySection section, AclCriterionImport criteria)
{
    private static readonly Dictionary<string, string[]> Predefined = new()
    {
        ["TRUE"] = ["always_true"],
        ["FALSE"] = ["always_false"],
        ["HTTP"] = ["req.proto_http"],
        ["WAIT_END"] = ["wait_end"],
        ["REQ_CONTENT"] = ["req.len", "gt", "0"],
        ["HTTP_URL_SLASH"] = ["url_beg", "/"],
        ["HTTP_CONTENT"] = ["hdr_val(content-length)", "gt", "0"],
        ["METH_GET"] = ["method", "GET", "HEAD"],
        ["METH_HEAD"] = ["method", "HEAD"],
        ["METH_POST"] = ["method", "POST"],
        ["METH_PUT"] = ["method", "PUT"],
        ["METH_DELETE"] = ["method", "DELETE"],
        ["METH_OPTIONS"] = ["method", "OPTIONS"],
        ["METH_CONNECT"] = ["method", "CONNECT"],
        ["METH_TRACE"] = ["method", "TRACE"],
        ["LOCALHOST"] = ["src", "127.0.0.1/8", "::1"],
    };

    private readonly Dictionary<string, ImmutableArray<Statement>> _lines =
        section.LinesOf("acl")
            .GroupBy(line => line[1])
            .ToDictionary(group => group.Key, group => group.ToImmutableArray());

    /// <summary>Parses the words after an action: either none, or <c>if</c> or <c>unless</c> with a condition.</summary>
    public Formula ParseIfOrUnless(ImmutableArray<string> words, Statement at)
    {
        if (at.HasParseError || words is not ([] or ["if" or "unless", _, ..]))
            return new Formula.Unknown(at.Keyword, IdentifiesClient: true) { Reason = "the line cannot be parsed" };
        if (words.IsEmpty)
            return Formula.True;
        var condition = ParseCondition(words[1..], at);
        return words[0] == "unless" ? Formula.Not(condition) : condition;
    }

    /// <summary>Consecutive ACLs are combined with AND; <c>or</c> separates alternatives.</summary>
    private Formula ParseCondition(ImmutableArray<string> words, Statement at)
    {
        var terms = new List<Formula>();
        var factors = new List<Formula>();
        for (var i = 0; i < words.Length; i++)
        {
            if (words[i].ToLowerInvariant() is "or" or "||")
            {
                terms.Add(Formula.And(factors));
                factors.Clear();
                continue;
            }

            var name = words[i].TrimStart('!');
            var isNegated = (words[i].Length - name.Length) % 2 == 1;
            while (name.Length == 0 && i + 1 < words.Length)
            {
                name = words[++i].TrimStart('!');
                isNegated ^= (words[i].Length - name.Length) % 2 == 1;
            }

            Formula factor;
            if (name == "{")
            {
                var end = words.IndexOf("}", i);
                end = end < 0 ? words.Length : end;
                factor = criteria.Read("", words[(i + 1)..end], at);
                i = end;
            }
            else
            {
                factor = ResolveAcl(name, at);
            }

            factors.Add(isNegated ? Formula.Not(factor) : factor);
        }

        return Formula.Or([.. terms, Formula.And(factors)]);
    }

    /// <summary>Lines with the same ACL name are alternatives. They are merged into one ACL where possible.</summary>
    private Formula ResolveAcl(string name, Statement at)
    {
        if (!_lines.TryGetValue(name, out var lines))
        {
            return Predefined.TryGetValue(name, out var words)
                ? criteria.Read(name, [.. words], at)
                : new Formula.Unknown(name, IdentifiesClient: true) { Reason = "this ACL is not defined or not supported" };
        }

        var parts = lines.Select(line => criteria.Read(name, line.WordsFrom(2), line)).ToArray();
        return parts.Length > 1 && Array.TrueForAll(parts, part => part is Formula.AclTest)
            ? new Formula.AclTest(
                new ImportedAcl(
                    name,
                    [.. parts.SelectMany(part => ((Formula.AclTest)part).Acl.Lines)],
                    [.. parts.SelectMany(part => ((Formula.AclTest)part).Acl.At)]))
            : Formula.Or(parts);
    }
}
