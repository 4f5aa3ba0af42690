using System.Text.Json;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Api;

/// <summary>A pbm command as an HTTP operation: a query is a GET with parameters, and a change is a POST with a JSON object.</summary>
internal sealed record ApiOperation(PbmCommand Command)
{
    public const string Root = "/v1";

    public bool IsQuery => Command.Level < PbmLevel.Admin;

    public string Method => IsQuery ? HttpMethods.Get : HttpMethods.Post;

    public string Path => Command.Name == "show" ? $"{Root}/{Command.Palette}" : $"{Root}/{Command.Palette}/{Command.Name}";

    /// <summary>The command's arguments, except those that only select an output format for terminals.</summary>
    public IEnumerable<Argument> Parameters => Command.Arguments.Where(argument =>
        (Command.Palette, argument.Name) is not ((_, "output") or ("status", "check") or ("events", "follow")));

    /// <summary>Translates a request to the switches of pbm.</summary>
    /// <exception cref="ApiException">A parameter is unknown, repeated, empty or missing.</exception>
    public async Task<List<(string Switch, string Value)>> ReadSwitchesAsync(HttpRequest request)
    {
        var given = request.Query.SelectMany(pair => pair.Value, (pair, value) => (Name: pair.Key, Value: value ?? "")).ToList();
        if (!IsQuery)
            given.AddRange(await ReadBodyAsync(request));

        List<(string, string)> switches = IsQuery ? [(Argument.Output.Switches[0], "json")] : [];
        foreach (var values in given.GroupBy(each => each.Name, each => each.Value))
        {
            var argument = Parameters.FirstOrDefault(known => known.Name == values.Key) ?? throw BadRequest(
                $"{values.Key}: unknown parameter; known: {string.Join(", ", Parameters.Select(p => p.Name).DefaultIfEmpty("none"))}");
            foreach (var each in argument.IsRepeatable ? values.Chunk(1) : [[.. values]])
                switches.Add((argument.Switches[0], ParseArgumentValue(argument, each)));
        }

        return Parameters.FirstOrDefault(known => known.IsRequired && given.All(each => each.Name != known.Name)) is { } missing
            ? throw BadRequest($"{missing.Name}: must be given. {missing.Description}")
            : switches;
    }

    private static string ParseArgumentValue(Argument argument, string[] values) => values switch
    {
        // Reject empty values. An omitted filter selects everything, so an unset variable in a client's script must not be treated as
        // omitted.
        [""] => throw BadRequest($"{argument.Name}: must not be empty; omit it to get the default"),
        [var text] when !argument.IsFlag => text,
        ["true" or "yes"] => "yes",
        ["false" or "no"] => "no",
        [_] => throw BadRequest($"{argument.Name}: must be true or false"),
        _ => throw BadRequest($"{argument.Name}: must be given only once"),
    };

    private async Task<List<(string, string)>> ReadBodyAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, request.HttpContext.RequestAborted);
        if (body.Length == 0)
            return [];
        try
        {
            body.Position = 0;
            using var json = await JsonDocument.ParseAsync(body);
            return [.. json.RootElement.EnumerateObject().SelectMany(ListValues, (member, value) => (member.Name, value))];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw BadRequest("the body must be a JSON object in UTF-8");
        }
    }

    private IEnumerable<string> ListValues(JsonProperty member) =>
        member.Value.ValueKind == JsonValueKind.Array && Parameters.Any(known => known.Name == member.Name && known.IsRepeatable)
            ? member.Value.EnumerateArray().Select(item => TextOf(member.Name, item))
            : [TextOf(member.Name, member.Value)];

    private static string TextOf(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => throw BadRequest($"{name}: must be a string, a number or a boolean"),
    };

    private static ApiException BadRequest(string detail) => new(StatusCodes.Status400BadRequest, detail);
}
