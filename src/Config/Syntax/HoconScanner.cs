using System.Collections.Immutable;

namespace HaActors.Config.Syntax;

/// <summary>A key or an include statement in a HOCON text, with its position.</summary>
/// <param name="Path">Full path of the key. For an include, the path of the enclosing object.</param>
/// <param name="Start">Index of the first character of the statement.</param>
/// <param name="End">Index after the key, or after the whole include statement.</param>
/// <param name="Include">The include target as written, or null for a key.</param>
/// <param name="IsPlain">
/// True for a simple assignment to a direct key of the enclosing block: not a block, +=, or a ${} substitution.
/// </param>
internal sealed record HoconStatement(ImmutableArray<string> Path, int Start, int End, HoconInclude? Include, bool IsPlain = false)
{
    /// <summary>For a key: the index after its value, or after the opening brace of its block.</summary>
    public int ValueEnd { get; init; }

    public int ValueStart { get; init; }

    /// <summary>True if the key is followed by <c>+=</c>.</summary>
    public bool Appends { get; init; }

    /// <summary>True if a substitution is the value or is concatenated with it, as in <c>{ a = 1 } ${other}</c>.</summary>
    public bool Copies { get; init; }
}

/// <summary>
/// The target of an include statement. The HOCON forms <c>"x"</c> and <c>file("x")</c> name a file; the other forms do not.
/// </summary>
internal sealed record HoconInclude(string Target, bool NamesFile, bool IsRequired);

/// <summary>
/// Locates the keys and includes of a HOCON text and leaves syntax errors to the parser. It exists because the parser reports neither the
/// file nor the line of a value.
/// </summary>
internal sealed class HoconScanner
{
    /// <summary>
    /// The maximum nesting depth. Real configurations nest about five levels deep, and Hocon 2.0.4 crashes the process at a few thousand
    /// levels.
    /// </summary>
    public const int MaxDepth = 100;

    private const string Include = "include";

    private readonly string _text;
    private readonly List<HoconStatement> _found = [];

    // For each open brace, the index of its key in _found. Null for the braces that may enclose a whole file.
    private readonly Stack<int?> _owners = [];
    private HoconToken _token;
    private bool _hasExtraClosingBrace;

    private HoconScanner(string text)
    {
        _text = text;
        MoveTo(0);
    }

    public IReadOnlyList<HoconStatement> Statements => _found;

    /// <summary>True if the text closes exactly the blocks that it opens.</summary>
    public bool IsBalanced => _owners.Count == 0 && !_hasExtraClosingBrace;

    /// <summary>Whether objects, lists or the elements of a key are nested deeper than <see cref="MaxDepth"/>.</summary>
    public bool NestsTooDeep { get; private set; }

    private ImmutableArray<string> Enclosing => _owners.TryPeek(out var owner) && owner is { } index ? _found[index].Path : [];

    public static IEnumerable<HoconStatement> FindIncludes(string text) =>
        text.Contains(Include, StringComparison.Ordinal) ? Scan(text).Statements.Where(statement => statement.Include is not null) : [];

    public static HoconScanner Scan(string text)
    {
        var scanner = new HoconScanner(text);
        while (scanner._token.Kind != TokenKind.EndOfText)
            scanner.ScanNext();
        return scanner;
    }

    private void ScanNext()
    {
        switch (_token.Kind)
        {
            case TokenKind.OpenBrace:
                EnterObject(owner: null);
                break;
            case TokenKind.CloseBrace:
                LeaveObject();
                break;
            case TokenKind.Quoted or TokenKind.Unquoted:
                if (!TryScanInclude())
                    ScanKey();
                break;
            default:
                Advance();
                break;
        }
    }

    private void EnterObject(int? owner)
    {
        _owners.Push(owner);
        Advance();
        CheckDepth(_owners.Count + 1);
    }

    /// <summary>The value of the object's key continues to the end of the line, possibly with another object.</summary>
    private void LeaveObject()
    {
        _hasExtraClosingBrace |= !_owners.TryPop(out var owner);
        Advance();
        if (owner is { } index)
            ScanValue(index);
    }

    /// <summary>Stops scanning if the nesting is too deep.</summary>
    private void CheckDepth(int depth)
    {
        if (depth <= MaxDepth)
            return;
        NestsTooDeep = true;
        MoveTo(_text.Length);
    }

    private bool TryScanInclude()
    {
        var keyword = _token;
        if (_text.AsSpan(keyword.Start..keyword.End) is not Include)
            return false;
        while (_token.Kind is TokenKind.Unquoted or TokenKind.Space)
            Advance();
        if (_token.Kind != TokenKind.Quoted)
        {
            _token = keyword;
            return false;
        }

        var wrapper = string.Concat(_text[keyword.End.._token.Start].Split());
        var namesFile = wrapper.Replace("required(", "") is "" or "file(";
        var isRequired = wrapper.StartsWith("required(", StringComparison.Ordinal);
        var include = new HoconInclude(HoconTokenizer.Unquote(_text, _token), namesFile, isRequired);
        MoveTo(_text.Length - _text.AsSpan(_token.End).TrimStart(") ").Length);
        _found.Add(new HoconStatement(Enclosing, keyword.Start, _token.Start, include));
        return true;
    }

    private void ScanKey()
    {
        var start = _token.Start;
        var key = HoconTokenizer.ReadPath(_text, start, out var end);
        var path = Enclosing.AddRange(key);
        MoveTo(end);
        CheckDepth(path.Length);
        SkipBlankLines();
        var appends = _token.Kind == TokenKind.Append;
        if (appends || _token.Kind == TokenKind.Assign)
            Advance();
        SkipBlankLines();

        _found.Add(new HoconStatement(path, start, end, null) { ValueStart = _token.Start, Appends = appends });
        var isLiteral = ScanValue(_found.Count - 1);
        _found[^1] = _found[^1] with { ValueEnd = _token.Start, IsPlain = isLiteral && key.Length == 1 && !appends };
    }

    /// <summary>Advances past a value, or into its next object.</summary>
    /// <param name="owner">The index of the value's key.</param>
    /// <returns>True if the value contains neither an object to merge nor a substitution.</returns>
    private bool ScanValue(int owner)
    {
        var depth = 0;
        var isLiteral = true;
        for (; _token.Kind != TokenKind.EndOfText; Advance())
        {
            isLiteral &= _token.Kind != TokenKind.Substitution;
            switch (_token.Kind)
            {
                case TokenKind.NewLine or TokenKind.Comma or TokenKind.CloseBrace when depth == 0:
                    return isLiteral;
                case TokenKind.Substitution when depth == 0:
                    _found[owner] = _found[owner] with { Copies = true };
                    break;
                case TokenKind.OpenBrace when depth == 0:
                    EnterObject(owner);
                    return false;
                case TokenKind.OpenBrace or TokenKind.OpenBracket:
                    CheckDepth(++depth);
                    break;
                case TokenKind.CloseBrace or TokenKind.CloseBracket:
                    depth--;
                    break;
            }
        }

        return isLiteral;
    }

    private void SkipBlankLines()
    {
        while (_token.Kind is TokenKind.Space or TokenKind.NewLine or TokenKind.Comment)
            Advance();
    }

    private void Advance() => MoveTo(_token.End);

    private void MoveTo(int position) => _token = HoconTokenizer.Read(_text, position);
}
