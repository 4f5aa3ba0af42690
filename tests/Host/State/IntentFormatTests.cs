using HaActors.Actors.Intent;
using HaActors.Host.State;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

public sealed class IntentFormatTests : IDisposable
{
    // As the first release with this file wrote it. Every later release has to read it.
    private const string Format1 = """
        { "format": 1, "cluster": "ha", "entries": [
          { "kind": "drain", "subject": "h3", "value": "drained", "stamp": 1798000000000, "node": "h1", "seen": [] },
          { "kind": "forgotten", "subject": "h4", "value": "10.77.0.14:4053", "stamp": 1798000000000, "node": "h1", "seen": [] },
          { "kind": "frontend-state", "subject": "www", "value": "drain", "stamp": 1798000000000, "node": "h1", "seen": [] },
          { "kind": "pin", "subject": "web", "value": "h2", "stamp": 1798000000001, "node": "h2", "seen": [{ "node": "h1", "stamp": 1798000000000 }] },
          { "kind": "server-state", "subject": "app/s1", "value": "maint", "stamp": 1798000000000, "node": "h1", "seen": [] },
          { "kind": "server-weight", "subject": "app/s1", "value": "7", "stamp": 1798000000000, "node": "h1", "seen": [] } ] }
        """;

    private readonly TempFiles _files = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task File_in_format_version_1_loads_and_survives_a_save()
    {
        var copy = FileAt(Path.Combine(_files.Folder, "copy"));

        Assert.Null(await copy.SaveAsync(FileAt(_files.Write("intent.json", Format1)).Load()!));

        var intent = copy.Load()!;
        Assert.Equal(("h3", "h2", "h4"), (Assert.Single(intent.Drains), intent.Pins["web"], Assert.Single(intent.Forgotten).Node));
        Assert.Equal((AdminState.Maint, 7), (intent.Overrides.StateOf("app", "s1"), intent.Overrides.WeightOf("app", "s1", 100)));
        Assert.Equal(AdminState.Drain, intent.Overrides.StateOf("", "www"));
        Assert.Equal(new IntentWrite("h1", 1798000000000), Assert.Single(intent.Entries[new IntentKey(IntentKey.Pin, "web")].Seen));
        Assert.Empty(_problems.Current);
    }

    [Theory]
    [InlineData("""{ "format": 2, "other": 1 }""", "it has format 2")]
    [InlineData("""{ "format": 1, "cluster": "other", "entries": [] }""", "belongs to the cluster other")]
    [InlineData("""{ "format": 1, "cluster": "ha", "entries": [null] }""", "entry 1 is invalid")]
    [InlineData("""{ "format": 1, "clus""", "Cannot load")]
    [InlineData("", "invalid JSON in line 1")]
    [InlineData(
        """{ "format": 1, "cluster": "ha", "entries": [{ "kind": "server-state", "subject": "a/s", "value": "mainx", "stamp": 1, "node": "h1", "seen": [] }] }""",
        "entry 1 is invalid")]
    public void Invalid_file_is_reported_and_preserved_with_the_suffix_rejected(string content, string reason)
    {
        var path = _files.Write("intent.json", content);

        Assert.Null(FileAt(path).Load());

        Assert.Contains(reason, Assert.Single(_problems.Current).Text);
        Assert.Equal(content, File.ReadAllText($"{path}.rejected"));
    }

    [Fact]
    public async Task Empty_intent_leaves_no_file()
    {
        Assert.Null(await FileAt(_files.Write("intent.json", Format1)).SaveAsync(OperatorIntent.Empty));

        Assert.Empty(Directory.GetFiles(_files.Folder));
    }

    private StateFile<OperatorIntent> FileAt(string path) => new(path, new IntentFormat("ha"), _problems, NullLogger.Instance);
}
