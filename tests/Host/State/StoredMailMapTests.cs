using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Net.Mailboxes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.State;

/// <summary>Which nodes may have local storage and a map without <c>hash-domain</c>.</summary>
public sealed class StoredMailMapTests : IDisposable
{
    private const string Local = "storage = local, default-server = s1";

    private readonly TempFiles _files = new();

    private string Map => $"map = \"{_files.Write("users", "ann@example.com s2")}\"";

    public void Dispose() => _files.Dispose();

    [Fact]
    public void New_node_is_refused_with_the_line_for_each_choice()
    {
        var error = Assert.Single(Load($"{Local}, {Map}").Errors);

        Assert.Contains("ha.mailboxes.hash-domain = off", error.Rule);
        Assert.Contains("ha.mailboxes.hash-domain = on", error.Rule);
        Assert.Empty(Load($"{Local}, {Map}, hash-domain = off").Errors);
        Assert.Empty(Load(Local).Errors);
    }

    [Fact]
    public void Existing_placement_keeps_its_rules_and_warns()
    {
        var before = Store($"{Local}, {Map}, hash-domain = on");

        var read = Load($"{Local}, {Map}").RefuseUndecided();

        Assert.Equal(before, RulesCodec.Digest(read.Settings!.Services.Mailboxes!.Rules));
        Assert.Contains(read.Warnings, warning => warning.StartsWith("ha.mailboxes.hash-domain", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Local)]
    [InlineData("storage = shared, MAP")]
    [InlineData($"{Local}, MAP, hash-domain = off")]
    public void Other_placement_does_not_excuse_the_missing_key(string before)
    {
        Store(before.Replace("MAP", Map));

        Assert.Equal("ha.mailboxes.hash-domain", Assert.Single(Load($"{Local}, {Map}").Errors).Path);
    }

    private string Store(string mailboxes)
    {
        var settings = Load(mailboxes).Settings!.Services.Mailboxes!;
        var offer = new RulesOffer(RulesCodec.Digest(settings.Rules), Stamp: 0, "h1");
        var stored = new StoredMailboxes(offer, new(Version: 1, "h1", offer, settings.Rules.Hosts), settings.Rules)
        {
            LacksMap = !settings.HasMap,
        };
        File.WriteAllBytes(Path.Combine(_files.Folder, "mailboxes.json"), new MailboxFormat().Encode(stored));
        return offer.Digest;
    }

    private ConfigResult Load(string mailboxes)
    {
        var file = _files.Write("node.conf", $$"""
            {{TestConfig.Node}}
            ha.mailboxes { {{mailboxes}} }
            ha.services.lmtp { protocol = lmtp, balance = user, allow = [10.77.0.5], to = [s1, s2] }
            """);
        using var loader = NodeLoader.CreateReadOnly(file, _files.Folder);
        return loader.Load(new HaConfigReader(TestConfig.Machine, "h1"));
    }
}
