using HaActors.Host.Cli.Joining;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Tests.Joining;

public sealed class EditCommandTests : CommandTest
{
    // The drafts are what the operator saves each time. A script has no replies.
    [Theory]
    [InlineData("old", "", 0, null, null)]
    [InlineData("new", "y", 0, "new", null)]
    [InlineData("new", "n\nn", 1, null, "new")]
    [InlineData("invalid new", "y\ny", 0, "new", null)]
    [InlineData("invalid", null, 1, null, "invalid")]
    [InlineData("new", null, 0, "new", null)]
    public async Task Draft_is_applied_if_valid_and_confirmed_and_is_otherwise_kept(
        string drafts, string? replies, int status, string? applied, string? kept)
    {
        var target = new FakeTarget(Files.Folder);
        var texts = new Queue<string>(drafts.Split(' '));
        var keyboard = replies is null ? null : new StringReader(replies);
        var command = new EditCommand(target, file => File.WriteAllText(file, texts.Dequeue()), keyboard, Output, Errors);

        Assert.Equal(status, await command.RunAsync());

        Assert.Equal(applied, target.Applied);
        Assert.Equal(kept, Directory.GetFiles(Files.Folder).Select(File.ReadAllText).SingleOrDefault());
    }

    [Theory]
    [InlineData("y", "old")]
    [InlineData("n\nn", null)]
    public async Task Unchanged_text_with_changed_files_is_applied_if_confirmed(string replies, string? applied)
    {
        var target = new FakeTarget(Files.Folder) { Preview = "valid" };

        await new EditCommand(target, _ => { }, new StringReader(replies), Output, Errors).RunAsync();

        Assert.Equal(applied, target.Applied);
    }

    [Theory]
    [InlineData(true, "new")]
    [InlineData(false, "old")]
    public void Staged_file_changes_only_with_the_commit_and_keeps_its_link_owner_and_mode(bool commits, string expected)
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        var file = Files.Write("real.conf", "old");
        var link = File.CreateSymbolicLink(Path.Combine(Files.Folder, "node.conf"), "real.conf").FullName;
        File.SetUnixFileMode(file, Mode);
        if (Environment.IsPrivilegedProcess)
            FileOwner.SetGroup(file, "daemon");
        var owner = FileOwner.Of(file);

        using (var staged = new StagedFile(link, [.. "new"u8]))
        {
            if (commits)
                staged.Commit();
        }

        Assert.Equal([expected, expected], Directory.GetFiles(Files.Folder).Select(File.ReadAllText));
        Assert.Equal((Mode, owner), (File.GetUnixFileMode(file), FileOwner.Of(file)));
    }

    private sealed record FakeTarget(string Folder) : EditTarget("old", Folder)
    {
        public string Preview { get; init; } = CommandResult.NoChange.Text;

        public string? Applied { get; private set; }

        public override async Task<Answer> PreviewAsync(string draft) =>
            new(Preview, Final: true, await File.ReadAllTextAsync(draft) == "invalid" ? AnswerKind.Failed : AnswerKind.Output)
            {
                IsUnchanged = Preview == CommandResult.NoChange.Text,
            };

        public override async Task<Answer> ApplyAsync(string draft)
        {
            Applied = await File.ReadAllTextAsync(draft);
            return new Answer("", Final: true, AnswerKind.Output);
        }
    }
}
