using HaActors.Net.Wire.Http1;
using Part = HaActors.Proxy.Rules.ValueKind;

namespace HaActors.Proxy.Rules;

/// <summary>Templates for queries. Each value is escaped, so that a client cannot add a parameter through it.</summary>
public sealed partial class TextFormat
{
    /// <summary>True if a placeholder reads a file.</summary>
    public bool HasMap => _parts.Any(part => part.Converters.Any(converter => converter.IsMap));

    /// <summary>True for a query that the request's own parameters follow.</summary>
    internal bool KeepsParameters { get; private init; }

    private bool IsQuery { get; init; }

    /// <summary>Returns the template for a query that replaces the request's.</summary>
    internal TextFormat AsQuery() => new(_parts) { IsQuery = true };

    /// <summary>Splits a target at its first literal question mark. As in nginx, one at the end drops the request's parameters.</summary>
    internal (TextFormat Path, TextFormat? Query) SplitTarget()
    {
        var index = Array.FindIndex(_parts, part => part.Value.Kind == Part.Literal && part.Text.Contains((byte)'?'));
        if (index < 0)
            return (this, null);
        var mark = Array.IndexOf(_parts[index].Text, (byte)'?');
        var path = _parts[..(index + 1)];
        var query = _parts[index..];
        path[^1].Text = path[^1].Text[..mark];
        query[0].Text = query[0].Text[(mark + 1)..];
        var dropsParameters = _parts[^1] is ({ Kind: Part.Literal }, [.., (byte)'?'], _);
        if (dropsParameters && query[^1].Text.Length > 0)
            query[^1].Text = query[^1].Text[..^1];
        return (new TextFormat(path), new TextFormat(query) { IsQuery = true, KeepsParameters = !dropsParameters });
    }

    private static void WriteParameters(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> query, TextConverter[] converters)
    {
        if (query.IsEmpty)
            return;
        var start = writer.Length;
        writer.Add(query[1..]);
        TextConverter.ApplyAll(converters, ref writer, start, exists: true);
    }

    private static void EscapeInQuery(scoped ref HeadWriter writer, int start, Part part, TextConverter[] converters)
    {
        var isDecoded = Array.Exists(converters, static converter => converter.Decodes);
        if (part is Part.Query or Part.Parameter && !isDecoded)
            ValueEscaping.ForQuery(ref writer, start);
        else
            ValueEscaping.ForParameter(ref writer, start, keepsEscapes: !isDecoded && part != Part.Bytes);
    }
}
