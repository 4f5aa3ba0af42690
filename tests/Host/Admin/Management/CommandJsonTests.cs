using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>The client's JSON agrees with the node's serializer.</summary>
public sealed class CommandJsonTests
{
    private const string Text = "\"a\\b\"\n\0ü😀";

    [Fact]
    public void Request_has_every_property()
    {
        var request = new RunCommand("ban", "add", ["-reason", Text]) { WorkingDirectory = Text, WantsTable = true };
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Serialize(request)), JsonNode.Parse(CommandJson.Encode(request))));
    }

    [Fact]
    public void Reply_keeps_every_property() => Assert.All(Enum.GetValues<AnswerKind>(), kind =>
    {
        var reply = new Answer(Text, true, kind)
        {
            Warning = "w",
            Confirmation = new("q", ["-f"]),
            IsUnchanged = true,
            ExitStatus = 7,
            Table = new(["h"], [["a"], ["b"]]),
        };

        Assert.All(typeof(Answer).GetProperties(), property => Assert.NotNull(property.GetValue(reply)));
        Assert.Equal(Serialize(reply), Serialize(CommandJson.Decode(Serialize(reply))));
    });

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("""{"text": null, "final": true, "kind": "Output"}""")]
    public void Invalid_reply_is_rejected(string json) =>
        Assert.Throws<InvalidDataException>(() => CommandJson.Decode(Encoding.UTF8.GetBytes(json)));

    private static byte[] Serialize(WireMessage message) => JsonSerializer.SerializeToUtf8Bytes(message, JsonSerializerOptions.Web);
}
