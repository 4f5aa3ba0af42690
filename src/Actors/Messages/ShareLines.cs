using HaActors.Net.Status;

namespace HaActors.Actors.Messages;

/// <summary>Encodes the evidence of the problems that a report omits, one short line each. The format is part of the wire format.</summary>
internal static class ShareLines
{
    private const int MaxLength = 20_000;
    private const string SameProbe = "=";

    /// <summary>Returns as many lines as fit, or null if the problems are not about requests.</summary>
    /// <param name="origin">Unix milliseconds, from which the lines count seconds.</param>
    public static string? Encode(IEnumerable<Problem> problems, long origin)
    {
        List<string> lines = [];
        var room = MaxLength;
        string? previous = null;
        foreach (var share in problems.Select(problem => problem.Share).OfType<FailureShare>().TakeWhile(_ => room > 0))
        {
            var probe = share.Probe == previous ? SameProbe : share.Probe?.Replace('\n', ' ');
            var period = $"{Format(share.Period?.Start)} {Format(share.Period?.End)}";
            lines.Add($"{share.Percent} {share.Status} {(share.IsBrief ? 1 : 0)} {period} {probe}");
            room -= lines[^1].Length + 1;
            previous = share.Probe;
        }

        return lines.Count == 0 ? null : string.Join('\n', lines);

        string Format(long? time) => time == 0 ? "x" : $"{(time / 1000) - (origin / 1000)}";
    }

    /// <summary>Stops at a malformed line.</summary>
    public static IEnumerable<FailureShare> Decode(string lines, long origin)
    {
        var probe = "";
        foreach (var line in lines.Split('\n'))
        {
            if (line.Split(' ', 6) is not [var percent, var status, var isBrief, var start, var end, var text])
                yield break;
            probe = text == SameProbe ? probe : text;
            yield return new(ParseNumber(percent) ?? 0, ParseNumber(status) ?? 0)
            {
                IsBrief = isBrief == "1",
                Probe = probe.Length == 0 ? null : probe,
                Period = start.Length == 0 ? null : new(ParseTime(start), ParseTime(end)),
            };
        }

        long ParseTime(string text) => (1000 * ((origin / 1000) + ParseNumber(text))) ?? 0;
    }

    private static int? ParseNumber(string text) => int.TryParse(text, out var number) ? number : null;
}
