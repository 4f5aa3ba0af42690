using System.Collections.Immutable;
using System.Text;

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

    /// <summary>
    /// The characters that the HOCON specification forbids in unquoted values, except those that have another syntactic meaning there.
    /// </summary>
    private const string Reserved = ":=`^?!@*&\\";

    private readonly string _text;
    private readonly Stack<ImmutableArray<string>> _objects = new([[]]);
    private readonly List<HoconStatement> _found = [];
    private readonly StringBuilder _word = new();
    private int _position;
    private bool _hasExtraClosingBrace;

    private HoconScanner(string text) => _text = text;

    public IReadOnlyList<HoconStatement> Statements => _found;

    /// <summary>True if the text closes exactly the blocks that it opens.</summary>
    public bool IsBalanced => _objects.Count == 1 && !_hasExtraClosingBrace;

    /// <summary>Whether objects, lists or the elements of a key are nested deeper than <see cref="MaxDepth"/>.</summary>
    public bool NestsTooDeep { get; private set; }

    /// <summary>
    /// The index of the first reserved character in an unquoted value, or null. Hocon 2.0.4 accepts some of them, and so reads
    /// <c>a = 1 b = 2</c> as one value.
    /// </summary>
    public int? FirstReserved { get; private set; }

    public static IEnumerable<HoconStatement> FindIncludes(string text) =>
        text.Contains(Include, StringComparison.Ordinal) ? Scan(text).Statements.Where(statement => statement.Include is not null) : [];

    public static HoconScanner Scan(string text)
    {
        var scanner = new HoconScanner(text);
        while (scanner._position < text.Length)
            scanner.ScanNext();
        return scanner;
    }

    private char Current => _position < _text.Length ? _text[_position] : '\n';

    private void ScanNext()
    {
        if (SkipComment() || char.IsWhiteSpace(Current) && Advance() || Current == ',' && Advance())
            return;
        switch (Current)
        {
            case '{': // the braces that may enclose a whole file
                EnterObject(_objects.Peek());
                break;
            case '}':
                if (_objects.Count > 1)
                    _objects.Pop();
                else
                    _hasExtraClosingBrace = true;
                _position++;
                break;
            default:
                if (!TryScanInclude())
                    ScanKey();
                break;
        }
    }

    /// <summary>Enters an object. Stops scanning if the nesting is too deep.</summary>
    private void EnterObject(ImmutableArray<string> path)
    {
        _objects.Push(path);
        _position++;
        CheckDepth(_objects.Count);
    }

    private void CheckDepth(int depth)
    {
        if (depth > MaxDepth)
            (NestsTooDeep, _position) = (true, _text.Length);
    }

    private bool TryScanInclude()
    {
        if (string.CompareOrdinal(_text, _position, Include, 0, Include.Length) != 0)
            return false;
        var start = _position;
        _position += Include.Length;
        while (_position < _text.Length && (char.IsAsciiLetter(Current) || Current is '(' or ' ' or '\t'))
            _position++;
        var wrapper = string.Concat(_text[(start + Include.Length).._position].Split(' ', '\t'));
        if (Current != '"')
        {
            _position = start;
            return false;
        }

        var target = ScanQuotedString();
        while (Current is ')' or ' ')
            _position++;
        var namesFile = wrapper.Replace("required(", "").Trim() is "" or "file(";
        var include = new HoconInclude(target, namesFile, wrapper.StartsWith("required(", StringComparison.Ordinal));
        _found.Add(new HoconStatement(_objects.Peek(), start, _position, include));
        return true;
    }

    private void ScanKey()
    {
        var start = _position;
        var path = _objects.Peek();
        _word.Clear();
        var isPlain = true;
        while (_position < _text.Length && Current is not ('=' or ':' or '{' or '}' or '\n' or ',' or '#') && !IsAt("+=") && !IsAt("//"))
        {
            isPlain &= Current != '.';
            if (Current == '"')
                _word.Append(ScanQuotedString());
            else if (Current == '.')
                EndWord();
            else if (char.IsWhiteSpace(Current))
                _position++;
            else
                _word.Append(_text[_position++]);
        }

        var end = _position;
        path = path.Add(_word.ToString());
        SkipBlankLines();
        var appends = IsAt("+=") && Advance();
        if (Current is '=' or ':')
            _position++;
        SkipBlankLines();
        var valueStart = _position;
        isPlain &= ScanValue(path) && !appends;
        _found.Add(new HoconStatement(path, start, end, null, isPlain)
        {
            ValueStart = valueStart,
            ValueEnd = Math.Min(_position, _text.Length),
            Appends = appends,
        });

        void EndWord()
        {
            path = path.Add(_word.ToString());
            _word.Clear();
            _position++;
            CheckDepth(path.Length);
        }
    }

    /// <summary>Advances past a value. If the value contains an object, scans the keys of that object as well.</summary>
    /// <returns>True if the value contains neither an object to merge nor a substitution.</returns>
    private bool ScanValue(ImmutableArray<string> path)
    {
        var depth = 0;
        var objects = 0;
        var isPlain = true;
        while (_position < _text.Length)
        {
            if (SkipComment())
                continue;
            switch (Current)
            {
                case '"':
                    ScanQuotedString();
                    continue;
                case '$' when _position + 1 < _text.Length && _text[_position + 1] == '{':
                    _position = Math.Max(_text.IndexOf('}', _position), _position) + 1;
                    isPlain = false;
                    continue;
                case '{' when depth == 0:
                    EnterObject(path);
                    return false;
                case '[' or '{':
                    CheckDepth(++depth);
                    break;
                case '}' when depth == 0:
                    return isPlain;
                case ']' or '}':
                    depth--;
                    break;
                case '\n' or ',' when depth == 0:
                    return isPlain;
            }

            objects += Current switch { '{' => 1, '}' => -1, _ => 0 };
            if (objects == 0 && Reserved.Contains(Current))
                FirstReserved ??= _position;
            _position++;
        }

        return isPlain;
    }

    /// <summary>Reads a string in plain or triple quotes, and advances the position past it.</summary>
    private string ScanQuotedString()
    {
        var fence = string.CompareOrdinal(_text, _position, "\"\"\"", 0, 3) == 0 ? "\"\"\"" : "\"";
        var start = _position + fence.Length;
        _position = start;
        while (_position < _text.Length && string.CompareOrdinal(_text, _position, fence, 0, fence.Length) != 0)
            _position += fence.Length == 1 && Current == '\\' ? 2 : 1;
        var content = _text[start..Math.Min(_position, _text.Length)];
        _position = Math.Min(_position + fence.Length, _text.Length);
        return content;
    }

    private bool IsAt(string expected) => string.CompareOrdinal(_text, _position, expected, 0, expected.Length) == 0;

    private void SkipBlankLines()
    {
        SkipComment();
        while (_position < _text.Length && char.IsWhiteSpace(Current))
        {
            _position++;
            SkipComment();
        }
    }

    private bool SkipComment()
    {
        if (Current != '#' && (Current != '/' || _position + 1 >= _text.Length || _text[_position + 1] != '/'))
            return false;
        while (_position < _text.Length && Current != '\n')
            _position++;
        return true;
    }

    private bool Advance()
    {
        _position++;
        return true;
    }
}
