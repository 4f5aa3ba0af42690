using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>Evaluates the arguments of sections as Apache 2.4 with Debian's default modules, mod_rewrite and PHP would.</summary>
internal static partial class SectionSyntax
{
    private static readonly int[] Version = [2, 4, 65];

    private static readonly Condition OnlyGet = Condition.Of(Truth.Of(ClientTest.IsRead), isKnown: false);
    private static readonly Condition OnlyPost =
        Condition.Of(Truth.Of(ClientTest.False, ClientTest.Not(ClientTest.IsRead)), isKnown: false);
    private static readonly Condition OtherMethods = Condition.Of(Truth.False, isKnown: false);

    public static bool HasModule(string name) => name is ['!', .. var rest] ? !LoadedModule().IsMatch(rest) : LoadedModule().IsMatch(name);

    /// <summary>Returns null for a comparison that is not understood.</summary>
    public static bool? HasVersion(string[] words)
    {
        if (words is not ([_] or [_, _]) || !words[^1].Split('.').All(part => byte.TryParse(part, out _)))
            return null;
        int[] wanted = [.. words[^1].Split('.').Select(int.Parse), 0, 0];
        var order = Version.AsSpan().SequenceCompareTo(wanted.AsSpan(0, Version.Length));
        var operation = words.Length == 1 ? "=" : words[0];
        var isMet = operation.Contains("<=>"[Math.Sign(order) + 1]);
        return isMet != operation.StartsWith('!');
    }

    public static Condition ParseFiles(string[] words, bool isPattern)
    {
        var pattern = words switch
        {
            ["~", var text, ..] => ApacheSyntax.Compile(text),
            [var text, ..] => isPattern ? ApacheSyntax.Compile(text) : ApacheSyntax.CompileWildcards(text),
            _ => null,
        };
        return Condition.Matching(pattern, target => target.Name);
    }

    /// <summary>The lines of a Limit are followed for GET. Those for both GET and POST are taken for all methods.</summary>
    public static Condition ParseMethods(string[] words, bool isException)
    {
        if (Covers("GET"))
            return Covers("POST") ? Condition.Always : OnlyGet;
        return Covers("POST") ? OnlyPost : OtherMethods;

        bool Covers(string method) => words.Contains(method, StringComparer.OrdinalIgnoreCase) != isException;
    }

    [GeneratedRegex(
        @"^(mod_)?(php[0-9]*|core|http_core|access_compat|alias|auth_basic|authn_core|authn_file|authz_core|authz_host|authz_user"
        + @"|authz_groupfile|autoindex|deflate|dir|env|expires|filter|headers|mime|negotiation|rewrite|setenvif|ssl|version)"
        + @"(\.c|_module)\z")]
    private static partial Regex LoadedModule();
}
