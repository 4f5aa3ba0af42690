using System.Text;
using System.Text.Json;

namespace HaActors.PbmProtocol.Client;

/// <summary>
/// The JSON of a command and its reply, without <see cref="JsonSerializer"/>. A client runs one command and exits, and preparing the
/// serializer would be most of its work. A test compares both encodings.
/// </summary>
public static class CommandJson
{
    public static byte[] Encode(RunCommand request) => Encoding.UTF8.GetBytes(
        $"{{\"type\":\"run\",\"palette\":{Quote(request.Palette)},\"command\":{Quote(request.Command)},"
        + $"\"arguments\":[{string.Join(',', request.Arguments.Select(Quote))}],\"workingDirectory\":{Quote(request.WorkingDirectory)},"
        + $"\"isInteractive\":{Format(request.IsInteractive)},\"wantsTable\":{Format(request.WantsTable)}}}");

    /// <exception cref="InvalidDataException">The frame is not an <see cref="Answer"/>.</exception>
    public static Answer Decode(byte[] frame)
    {
        try
        {
            using var document = JsonDocument.Parse(frame);
            var json = document.RootElement;
            return new Answer(ReadText(json.GetProperty("text")), json.GetProperty("final").GetBoolean(), ReadKind(json))
            {
                Warning = Has(json, "warning", out var warning) ? ReadText(warning) : null,
                Confirmation = Has(json, "confirmation", out var asked)
                    ? new Confirmation(ReadText(asked.GetProperty("question")), ReadTexts(asked.GetProperty("arguments")))
                    : null,
                IsUnchanged = Has(json, "isUnchanged", out var unchanged) ? unchanged.GetBoolean() : null,
                ExitStatus = Has(json, "exitStatus", out var status) ? status.GetInt32() : null,
                Table = Has(json, "table", out var table)
                    ? new TextTable(ReadTexts(table.GetProperty("head")), ReadList(table.GetProperty("rows"), ReadTexts))
                    : null,
            };
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new InvalidDataException("received a frame that is not a valid message", e);
        }
    }

    private static string Format(bool value) => value ? "true" : "false";

    /// <summary>Escapes the characters that RFC 8259 section 7 requires.</summary>
    private static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var c in text)
        {
            if (c is < ' ' or '"' or '\\')
                quoted.Append("\\u00").Append(Convert.ToHexString([(byte)c]));
            else
                quoted.Append(c);
        }

        return quoted.Append('"').ToString();
    }

    private static bool Has(JsonElement json, string name, out JsonElement value) =>
        json.TryGetProperty(name, out value) && value.ValueKind != JsonValueKind.Null;

    private static AnswerKind ReadKind(JsonElement json) => ReadText(json.GetProperty("kind")) switch
    {
        nameof(AnswerKind.Output) => AnswerKind.Output,
        nameof(AnswerKind.Usage) => AnswerKind.Usage,
        _ => AnswerKind.Failed,
    };

    private static string ReadText(JsonElement json) => json.GetString() ?? throw new JsonException("a text is null");

    private static List<string> ReadTexts(JsonElement json) => ReadList(json, ReadText);

    private static List<T> ReadList<T>(JsonElement json, Func<JsonElement, T> read)
    {
        List<T> items = [];
        foreach (var item in json.EnumerateArray())
            items.Add(read(item));
        return items;
    }
}
