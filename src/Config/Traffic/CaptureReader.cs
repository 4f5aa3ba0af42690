using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads the headers to capture in the access log: a list of <c>NAME</c> or <c>NAME LENGTH</c>.</summary>
internal static class CaptureReader
{
    private const int MaxHeaders = 8;
    private const int MaxValueLength = 256;
    private const int DefaultLength = 64;

    public static ImmutableArray<HeaderCapture> Read(Section section, string key)
    {
        var texts = section.GetList(key);
        if (texts.Length > MaxHeaders)
            section.Reading.Fail(texts[MaxHeaders], $"must list at most {MaxHeaders} headers");
        var captures = ImmutableArray.CreateBuilder<HeaderCapture>();
        foreach (var text in texts.Take(MaxHeaders))
        {
            var words = text.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var length = DefaultLength;
            var isValid = words.Length is 1 or 2 && HttpNames.IsToken(words[0])
                && (words.Length == 1 || int.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out length));
            if (!isValid || length is < 1 or > MaxValueLength)
                section.Reading.Fail(text, $"must be \"NAME\" or \"NAME LENGTH\" with a header name and a length of 1-{MaxValueLength}");
            else
                captures.Add(new HeaderCapture(words[0], length));
        }

        return captures.ToImmutable();
    }
}
