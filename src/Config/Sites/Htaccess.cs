using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Reads the parts of an .htaccess file that refuse or admit every client, in the syntax of Apache 2.2 and 2.4.</summary>
public sealed partial class Htaccess
{
    private const int MaxPatternLength = 1000;

    private readonly string _folder;
    private readonly Stack<Scope> _scopes = new([new Scope(new Access(), IsConditional: false, NeedsAll: false)]);
    private readonly List<(string? Names, Access Access)> _files = [];
    private bool _hasRewriteCondition;

    /// <param name="folder">See <see cref="HtaccessRule.Folder"/>.</param>
    /// <param name="text">Null for a file that cannot be read.</param>
    public Htaccess(string folder, string? text)
    {
        _folder = folder;
        var whole = _scopes.Peek().Access;
        var number = 0;
        foreach (var line in (text ?? "").ReplaceLineEndings("\n").Split('\n'))
            Read(line.Trim(), ++number);
        if (text is null)
            UnfollowedLines.Add(1);
        Add(names: null, whole);
        foreach (var (names, access) in _files)
        {
            if (names is null)
                UnfollowedLines.Add(access.FirstLine);
            else
                Add(names, access);
        }

        UnfollowedLines.Remove(0);
    }

    private enum Verdict
    {
        Unset,
        Open,
        Conditional,
        Closed,
    }

    public List<HtaccessRule> Rules { get; } = [];

    /// <summary>The numbers of the lines at which a refusal begins that <see cref="Rules"/> lacks.</summary>
    public SortedSet<int> UnfollowedLines { get; } = [];

    /// <summary>Returns null for an expression that needs backtracking.</summary>
    private static string? ToPattern(string argument, bool isRegex)
    {
        var text = argument.TrimStart('~').Trim().Trim('"', '\'');
        // Drupal's file has this test for a folder's name, which no expression for files needs.
        var pattern = isRegex || argument.StartsWith('~')
            ? text.Replace("(?!well-known)", "")
            : $"^{Regex.Escape(text).Replace(@"\*", ".*").Replace(@"\?", ".").Replace(@"\[", "[").Replace("[!", "[^")}$";
        if (pattern.Length > MaxPatternLength)
            return null;
        try
        {
            Patterns.Validate(pattern, ignoreCase: false);
            return pattern;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private void Add(string? names, Access access)
    {
        var verdict = access.Decide();
        if (verdict is Verdict.Open or Verdict.Closed)
            Rules.Add(new HtaccessRule(_folder, names, verdict == Verdict.Closed));
        if (verdict == Verdict.Conditional || (verdict != Verdict.Closed && access.HasCondition))
            UnfollowedLines.Add(access.FirstLine);
    }

    private void Read(string line, int number)
    {
        if (line.StartsWith("</", StringComparison.Ordinal) && _scopes.Count > 1)
            _scopes.Pop();
        else if (SectionStart().Match(line) is { Success: true } start)
            _scopes.Push(Enter(start.Groups["name"].Value.ToLowerInvariant(), start.Groups["argument"].Value.Trim()));
        else
            ReadDirective(line.ToLowerInvariant().Replace("\"", "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries), number);
    }

    private Scope Enter(string name, string argument)
    {
        var outer = _scopes.Peek();
        switch (name)
        {
            case "files" or "filesmatch":
                _files.Add((ToPattern(argument, isRegex: name == "filesmatch"), new Access()));
                return outer with { Access = _files[^1].Access };
            case "requireall":
                return outer with { NeedsAll = true };
            case "ifmodule" or "ifversion" or "requireany":
            case "limit" when argument.Contains("GET", StringComparison.OrdinalIgnoreCase):
                return outer;
            default:
                return outer with { IsConditional = true };
        }
    }

    private void ReadDirective(string[] words, int number)
    {
        var scope = _scopes.Peek();
        var access = scope.Access;
        switch (words)
        {
            case ["rewritecond", ..]:
                _hasRewriteCondition = true;
                break;
            case ["rewriterule", var pattern, .., var flags]:
                if (RefusingFlag().IsMatch(flags))
                    Refuse(pattern, _hasRewriteCondition);
                _hasRewriteCondition = false;
                break;
            case ["redirectmatch" or "redirect", "403" or "404" or "410" or "gone", var pattern, ..]:
                Refuse(pattern, hasCondition: false);
                break;
            case ["require" or "order" or "allow" or "deny" or "satisfy", _, ..]:
                if (access.FirstLine == 0)
                    access.FirstLine = number;
                if (scope.IsConditional)
                    access.AddConditional(words);
                else
                    access.Add(words, scope.NeedsAll);
                break;
        }

        void Refuse(string pattern, bool hasCondition)
        {
            if (!hasCondition && !scope.IsConditional && pattern is "^" or "." or ".*" or "^.*" or "^.*$" or "(.*)" or "^(.*)$")
                access.IsAlwaysClosed = true;
            else if (!HiddenName().IsMatch(pattern))
                UnfollowedLines.Add(number);
        }
    }

    [GeneratedRegex(@"^<(?<name>\w+)(?<argument>.*)>")]
    private static partial Regex SectionStart();

    [GeneratedRegex(@"[\[,](f|forbidden|g|gone|r(edirect)?=4\d\d)[,\]]")]
    private static partial Regex RefusingFlag();

    /// <summary>A pattern for one name that begins with a dot, such as .git. A site hides those anyway.</summary>
    [GeneratedRegex(@"^(\^|\^?/)\\\.\w+[/$]?$")]
    private static partial Regex HiddenName();

    /// <param name="NeedsAll">True inside RequireAll. Elsewhere, one Require line suffices.</param>
    private sealed record Scope(Access Access, bool IsConditional, bool NeedsAll);

    /// <summary>The directives for a whole folder, or those of one Files section.</summary>
    private sealed class Access
    {
        private Verdict _required;
        private bool _deniesByDefault, _deniesAll, _allowsAll, _allowsSome, _needsOnlyOne;

        public int FirstLine { get; set; }

        public bool IsAlwaysClosed { get; set; }

        /// <summary>True if it refuses some clients or requests, whatever the other directives say.</summary>
        public bool HasCondition { get; private set; }

        public void Add(string[] words, bool needsAll)
        {
            switch (words)
            {
                case ["require", "all", "denied"] or ["require", "valid-user" or "user" or "group" or "ldap-user" or "ldap-group", ..]:
                    IsAlwaysClosed |= needsAll;
                    Require(Verdict.Closed);
                    break;
                case ["require", "all", "granted"]:
                    Require(Verdict.Open);
                    break;
                case ["require", ..]:
                    HasCondition |= needsAll;
                    Require(Verdict.Conditional);
                    break;
                case ["order", var order, ..]:
                    _deniesByDefault = !order.StartsWith("deny", StringComparison.Ordinal);
                    break;
                case ["deny", .., var client]:
                    _deniesAll |= client == "all";
                    HasCondition |= client != "all";
                    break;
                case ["allow", .., var client]:
                    _allowsAll |= client == "all";
                    _allowsSome = true;
                    break;
                case ["satisfy", var choice]:
                    _needsOnlyOne = choice == "any";
                    break;
            }
        }

        public void AddConditional(string[] words)
        {
            if (words is ["require", "all", "granted"] or ["allow", ..])
            {
                _allowsSome = true;
                _required = _required == Verdict.Open ? Verdict.Open : Verdict.Conditional;
            }

            HasCondition |= words[0] is "require" or "deny";
        }

        public Verdict Decide()
        {
            var byAddress = DecideByAddress();
            if (IsAlwaysClosed)
                return Verdict.Closed;
            if (_required == Verdict.Unset || byAddress == Verdict.Unset)
                return (Verdict)Math.Max((int)_required, (int)byAddress);
            return (Verdict)(_needsOnlyOne ? Math.Min((int)_required, (int)byAddress) : Math.Max((int)_required, (int)byAddress));
        }

        private void Require(Verdict verdict) => _required = _required == Verdict.Unset || verdict < _required ? verdict : _required;

        private Verdict DecideByAddress()
        {
            if (_deniesByDefault && _deniesAll)
                return Verdict.Closed;
            if (_allowsAll)
                return Verdict.Open;
            if (!_deniesByDefault && !_deniesAll)
                return Verdict.Unset;
            return _allowsSome ? Verdict.Conditional : Verdict.Closed;
        }
    }
}
