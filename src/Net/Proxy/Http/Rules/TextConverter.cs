using System.Text;

namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>Changes what a place in a text has given, as HAProxy's converter of that name: lower, upper, field, word, iif, regsub, map, map_beg.</summary>
internal sealed class TextConverter
{
    private readonly string _name;
    private readonly int _index;
    private readonly byte[] _first;
    private readonly byte[] _second;
    private readonly TextSubstitution? _substitution;
    private readonly TextMap? _map;

    private TextConverter(string name, int index, string first, string second, TextSubstitution? substitution = null, TextMap? map = null) =>
        (_name, _index, _first, _second, _substitution, _map) = (name, index, Encoding.Latin1.GetBytes(first), Encoding.Latin1.GetBytes(second), substitution, map);

    /// <param name="call">Such as <c>field(1,:)</c>.</param>
    /// <returns>Null: there is none like that.</returns>
    /// <exception cref="ArgumentException">An expression is none, or a file cannot be read.</exception>
    /// <exception cref="NotSupportedException">An expression has what <see cref="CapturePattern"/> does not know.</exception>
    public static TextConverter? TryParse(string call)
    {
        var open = call.IndexOf('(');
        var (name, arguments) = open > 0 && call.EndsWith(')') ? (call[..open], TextFormat.Cut(call[(open + 1)..^1]).ToArray()) : (call, []);
        return (name, arguments) switch
        {
            ("lower" or "upper", []) => new TextConverter(name, 0, "", ""),
            ("iif", [var yes, var no]) => new TextConverter(name, 0, yes, no),
            ("map" or "map_str" or "map_beg", [var file, .. var usual]) when usual.Length < 2 => new TextConverter("map", 0, "", usual is [var text] ? text : "", map: new TextMap(file, name == "map_beg")),
            ("regsub", [var regex, var with, .. var flags]) when flags is [] or ["g"] => new TextConverter(name, 0, "", "", new TextSubstitution(regex, with, flags.Length > 0)),
            ("field" or "word", [var number, "", ""]) when int.TryParse(number, out var index) && index != 0 => new TextConverter(name, index, ",", ""),
            ("field" or "word", [var number, { Length: > 0 } letters]) when int.TryParse(number, out var index) && index != 0 => new TextConverter(name, index, letters, ""),
            _ => null,
        };
    }

    public bool IsMap => _map is not null;

    /// <summary>Changes what was written from a place on.</summary>
    /// <returns>False if this is a map without an entry for the text.</returns>
    public bool Apply(scoped ref HeadWriter writer, int start)
    {
        var text = writer.From(start);
        switch (_name)
        {
            case "lower":
                Ascii.ToLowerInPlace(text, out _);
                break;
            case "upper":
                Ascii.ToUpperInPlace(text, out _);
                break;
            case "regsub":
                _substitution!.Apply(ref writer, start);
                break;
            case "map":
                var found = _map!.Find(text);
                writer.Keep(start, 0, 0);
                writer.Add(found ?? _second);
                return found is not null;
            case "iif":
                var holds = !text.IsEmpty && !text.SequenceEqual("0"u8);
                writer.Keep(start, 0, 0);
                writer.Add(holds ? _first : _second);
                break;
            default:
                var (at, length) = Part(text);
                writer.Keep(start, at, length);
                break;
        }

        return true;
    }

    /// <summary>The part of that number between the letters, from the end if it is negative; of <c>word</c>, empty ones do not count.</summary>
    private (int At, int Length) Part(ReadOnlySpan<byte> text)
    {
        var skipsEmpty = _name == "word";
        var left = Math.Abs(_index);
        for (var (from, to) = (0, text.Length); from <= to;)
        {
            var rest = text[from..to];
            var cut = _index > 0 ? rest.IndexOfAny(_first) : rest.LastIndexOfAny(_first);
            var (at, length) = cut < 0 ? (from, rest.Length) : _index > 0 ? (from, cut) : (from + cut + 1, rest.Length - cut - 1);
            if ((length > 0 || !skipsEmpty) && --left == 0)
                return (at, length);
            if (cut < 0)
                break;
            (from, to) = _index > 0 ? (from + cut + 1, to) : (from, from + cut);
        }

        return (0, 0);
    }
}
