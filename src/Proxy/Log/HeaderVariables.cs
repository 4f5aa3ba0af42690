using System.Text.RegularExpressions;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Log;

/// <summary>
/// The variables in brackets of a log format. Headers are captured when the request arrives. The frontend evaluates the other
/// <see cref="Values"/> at its end, and appends them to the headers.
/// </summary>
internal sealed partial class HeaderVariables
{
    private readonly List<(string Name, bool IsWhole)> _headers = [.. RequestDetails.HeaderNames.Select(name => (name, true))];

    /// <summary>Each is a template of rules, such as <c>%[var(txn.id)]</c>.</summary>
    public List<string> Values { get; } = [];

    /// <summary>Captures each <see cref="RequestDetail"/>, followed by the other headers of the format.</summary>
    public HeaderCaptures CreateCaptures() => new(
        [.. _headers.Select(header => new HeaderCapture(header.Name, RequestDetails.MaxValueLength))],
        [.. _headers.Select(header => !header.IsWhole)]);

    /// <param name="expression">The variable with its brackets.</param>
    /// <exception cref="FormatException">A mask is invalid, or the format has too many variables.</exception>
    public LogValueWriter Add(string expression)
    {
        if (ExpressionPattern().Match(expression) is not { Success: true } match)
        {
            var position = Values.Count;
            Values.Add($"%{expression}");
            ValidateCount(expression);
            return (ref line, in record, text, _) =>
                Write(ref line, RequestDetails.Get(record, text, (RequestDetail)(_headers.Count + position)), mask: null);
        }

        var masks = match.Groups["masks"];
        var mask = masks.Success ? AddressMask.TryParse(masks.Value.Split(',')) : null;
        if (masks.Success && mask is null)
            throw new FormatException($"%{expression}: expected ipmask(MASK4[,MASK6]) with lengths of 0-32 and 0-128");
        if (!match.Groups["name"].Success)
            return (ref line, in record, _, _) => WriteSource(ref line, record, mask);
        var name = match.Groups["name"].Value.ToLowerInvariant();
        var header = (name, match.Groups["whole"].Success || HeaderItems.IsSingleValued(name));
        if (!_headers.Contains(header))
            _headers.Add(header);
        var index = _headers.IndexOf(header);
        ValidateCount(expression);
        return (ref line, in record, text, _) => Write(ref line, RequestDetails.Get(record, text, (RequestDetail)index), mask);
    }

    private void ValidateCount(string expression)
    {
        var limit = RequestDetails.MaxHeaders - RequestDetails.HeaderNames.Length;
        if (_headers.Count + Values.Count > RequestDetails.MaxHeaders)
            throw new FormatException($"%{expression}: a format can have at most {limit} such variables besides User-Agent and Referer");
    }

    private static void WriteSource(ref LogLineWriter line, in SessionRecord record, AddressMask? mask)
    {
        if (mask is { Length6: null } && record.Client.AddressBytes.Length > 4)
            Write(ref line, [], null);
        else
            line.AddAddress(mask?.Apply(record.Client) ?? record.Client);
    }

    private static void Write(ref LogLineWriter line, scoped ReadOnlySpan<byte> value, AddressMask? mask)
    {
        var masked = new HeadWriter(stackalloc byte[2 * AddressText.MaxLength]);
        if (mask is not null)
        {
            masked.Add(value);
            mask.TryApply(ref masked, 0);
            value = masked.Written;
        }

        line.AddField(value.IsEmpty && (line.Flags & LogFlags.Quote) == 0 ? "-"u8 : value);
    }

    [GeneratedRegex(
        @"^\[(?:src|(?:req\.)?(?<whole>f)?hdr\((?<name>[A-Za-z0-9!#$%&'*+.^_`|~-]+)\))(?:,ipmask\((?<masks>[^()]*)\))?\]\z")]
    private static partial Regex ExpressionPattern();
}
