using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Log;

/// <summary>The variables <c>%[hdr(NAME)]</c> and <c>%[fhdr(NAME)]</c> of one log format. They mean the same as in rules.</summary>
internal sealed partial class HeaderVariables
{
    private readonly List<(string Name, bool IsWhole)> _headers = [.. RequestDetails.HeaderNames.Select(name => (name, true))];

    /// <summary>Captures each <see cref="RequestDetail"/>, followed by the other headers of the format.</summary>
    public HeaderCaptures CreateCaptures() => new(
        [.. _headers.Select(header => new HeaderCapture(header.Name, RequestDetails.MaxValueLength))],
        [.. _headers.Select(header => !header.IsWhole)]);

    /// <param name="expression">The variable with its brackets.</param>
    /// <exception cref="FormatException">It names no header, or the format has too many.</exception>
    public LogValueWriter Add(string expression)
    {
        if (ExpressionPattern().Match(expression) is not { Success: true } match)
            throw new FormatException($"%{expression}: expected %[hdr(NAME)] or %[fhdr(NAME)], for example: %{{+Q}}[hdr(User-Agent)]");
        var name = match.Groups["name"].Value.ToLowerInvariant();
        var header = (name, match.Groups["whole"].Success || HeaderItems.IsSingleValued(name));
        if (!_headers.Contains(header))
            _headers.Add(header);
        var index = _headers.IndexOf(header);
        if (index >= RequestDetails.MaxHeaders)
        {
            var limit = RequestDetails.MaxHeaders - RequestDetails.HeaderNames.Length;
            throw new FormatException($"%{expression}: a format can have at most {limit} headers besides User-Agent and Referer");
        }

        return (ref line, in record, text, _) =>
        {
            var value = RequestDetails.Get(record, text, (RequestDetail)index);
            line.AddField(value.IsEmpty && (line.Flags & LogFlags.Quote) == 0 ? "-"u8 : value);
        };
    }

    [GeneratedRegex(@"^\[(?:req\.)?(?<whole>f)?hdr\((?<name>[A-Za-z0-9!#$%&'*+.^_`|~-]+)\)\]\z")]
    private static partial Regex ExpressionPattern();
}
