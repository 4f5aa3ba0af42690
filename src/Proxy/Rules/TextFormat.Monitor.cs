using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.Http1;
using Part = HaActors.Proxy.Rules.ValueKind;

namespace HaActors.Proxy.Rules;

/// <summary>Templates for the request of a site's monitor, which passes no rules and has no client.</summary>
public sealed partial class TextFormat
{
    /// <summary>Returns the query that PHP's fallback gets, without a question mark.</summary>
    /// <param name="template">See <see cref="PhpSettings.FallbackQuery"/>.</param>
    public static string ExpandQuery(string template, PageProbeSettings page)
    {
        var format = Parse($"?{template}").SplitTarget().Query!;
        var writer = new HeadWriter(new byte[NodeSettings.MinBufferSize]);
        foreach (var (value, text, converters) in format._parts)
        {
            var (part, start) = (value.Kind, writer.Length);
            writer.Add(part == Part.Literal ? text : ReadSample(value, text, page));
            TextConverter.ApplyAll(converters, ref writer, start, exists: false);
            if (part != Part.Literal)
                EscapeInQuery(ref writer, start, part, converters);
        }

        string[] queries = [Encoding.Latin1.GetString(writer.Written), format.KeepsParameters ? QueryOf(page.Request) : ""];
        return string.Join('&', queries.Where(query => query.Length > 0));
    }

    private static string QueryOf(HttpProbeSettings request) => request.Uri.Text.Split('?', 2).ElementAtOrDefault(1) ?? "";

    private static ReadOnlySpan<byte> ReadSample(RequestValue source, byte[] name, PageProbeSettings page)
    {
        var (part, request) = (source.Kind, page.Request);
        if (part == Part.Parameter)
        {
            ReadOnlySpan<byte> query = Encoding.UTF8.GetBytes($"?{QueryOf(request)}");
            return QueryString.TryFindNext(ref query, name, out var value) ? value : [];
        }

        var fields = request.Headers.Append($"Host: {request.Host}").Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries));
        return Encoding.UTF8.GetBytes(part switch
        {
            Part.Path => request.Uri.Path,
            Part.Query => QueryOf(request),
            Part.Uri => request.Uri.Text,
            _ when source.Name == "method" => request.Method,
            Part.Host => request.Host ?? "",
            Part.Header or Part.FullHeader => fields.LastOrDefault(field => Ascii.EqualsIgnoreCase(name, field[0]))?[1] ?? "",
            Part.Source => "127.0.0.1",
            _ when source.Name == "ssl_fc" => page.IsSecure ? "1" : "0",
            _ => "",
        });
    }
}
