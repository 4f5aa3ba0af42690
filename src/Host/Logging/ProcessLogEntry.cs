using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using HaActors.Net.Common;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Logging;

/// <summary>One event of the process log. Each of its formats is a single line without control characters.</summary>
/// <param name="Values">The named placeholders of the message.</param>
internal readonly record struct ProcessLogEntry(
    LogLevel Level, string Category, string Message, IEnumerable<KeyValuePair<string, object?>> Values, Exception? Error)
{
    private const string TemplateKey = "{OriginalFormat}";

    /// <summary>The level number of syslog(3).</summary>
    public string JournalPrefix => Level switch
    {
        <= LogLevel.Debug => "<7>",
        LogLevel.Information => "<6>",
        LogLevel.Warning => "<4>",
        _ => "<3>",
    };

    private string LevelName => Level switch
    {
        <= LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        _ => "error",
    };

    public string ToText() =>
        $"{Category}: {PrintableText.From((Error is null ? Message : $"{Message}: {Error}").ReplaceLineEndings(" | "))}";

    public string ToText(DateTimeOffset time) => $"{FormatTimestamp(time)} {LevelName.ToUpperInvariant(),-8}{ToText()}";

    public string ToJson(DateTimeOffset time)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteString("time", FormatTimestamp(time));
            json.WriteString("level", LevelName);
            json.WriteString("category", Category);
            json.WriteString("message", Message);
            if (Error is not null)
                json.WriteString("exception", Error.ToString());
            WriteValues(json);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private void WriteValues(Utf8JsonWriter json)
    {
        json.WriteStartObject("values");
        foreach (var (key, value) in Values)
        {
            if (key == TemplateKey || Message.Equals(value))
                continue;
            json.WritePropertyName(JsonNamingPolicy.CamelCase.ConvertName(key));
            if (value is int or long)
                json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
            else if (value is double number && double.IsFinite(number))
                json.WriteNumberValue(number);
            else if (value is DateTime or DateTimeOffset)
                json.WriteStringValue(string.Create(CultureInfo.InvariantCulture, $"{value:o}"));
            else
                json.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
        }

        json.WriteEndObject();
    }

    private static string FormatTimestamp(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
