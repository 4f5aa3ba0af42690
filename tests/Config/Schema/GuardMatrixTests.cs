using HaActors.Config.Syntax;
using HaActors.Tests.Shared;
using static HaActors.Config.Tests.Schema.SampleBlocks;

namespace HaActors.Config.Tests.Schema;

/// <summary>Runs every guard against every kind of entry.</summary>
public sealed class GuardMatrixTests
{
    public static TheoryData<string> Kinds => SampleBlocks.Kinds;

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Duplicate_is_reported_only_if_it_replaces_a_value_without_a_dotted_path(string kind)
    {
        var block = Of(kind);

        var result = TestConfig.Text(Base + block.With(block.First) + block.With(block.Second));

        Assert.Equal(kind is "providers" or "userlists" or "tokens", result.Errors.IsEmpty);
        var report = Assert.Single(result.Errors.Select(error => $"{error}").Concat(result.Warnings));
        Assert.StartsWith($"{block.DottedKey}: is given twice", report);
        Assert.Empty(Read(block.With(block.First) + block.With(block.First)).Warnings);
        Assert.Empty(Read($"{block.With(block.First)}{block.Entry}.{block.Key} = {block.Second}").Warnings);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Unknown_key_is_an_error_that_hides_its_value(string kind)
    {
        var block = Of(kind);

        var result = TestConfig.Text($"{Base}{block.With(block.First)}{block.Entry}.pasword = hunter2");

        Assert.DoesNotContain("hunter2", $"{Assert.Single(result.Errors)}");
        Assert.DoesNotContain(Secrets.Hide(result.Written), value => value.Value.Contains("hunter2"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Change_is_detected_and_needs_no_restart(string kind)
    {
        var block = Of(kind);

        var changes = ConfigChanges.Between(Read(block.With(block.First)).Written, Read(block.With(block.Second)).Written);

        Assert.Equal(block.DottedKey, Assert.Single(changes.Paths));
        Assert.Empty(changes.NeedRestart);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Nodes_compare_a_key_unless_it_is_local(string kind)
    {
        var block = Of(kind);

        Assert.Equal(block.Kind == ConfigSchema.ApiTokens, HaveSameHash(""));
        Assert.True(HaveSameHash(Local(block.DottedKey)));
        Assert.True(HaveSameHash(Local(PatternOf(block))));

        bool HaveSameHash(string local) => HashOf(local + block.With(block.First)) == HashOf(local + block.With(block.Second));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Revision_replaces_a_key_unless_it_is_local(string kind)
    {
        var block = Of(kind);

        Assert.Equal(block.Kind == ConfigSchema.ApiTokens, KeepsOwnValue(""));
        Assert.True(KeepsOwnValue(Local(PatternOf(block))));

        bool KeepsOwnValue(string local) =>
            ValueOf(Merge(block.With(block.Second), local + block.With(block.First)), block.DottedKey) == block.First.Trim('"');
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Revision_removes_an_entry_with_its_local_keys_unless_they_define_it(string kind)
    {
        var block = Of(kind);
        var isOwn = block.Kind == ConfigSchema.ApiTokens || block.Kind.DefiningKeys.Contains(block.Key);

        var merged = Merge("", Local(PatternOf(block)) + block.With(block.First));

        Assert.Equal(isOwn, ValueOf(merged, block.DottedKey) is not null);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void New_entry_of_a_revision_brings_its_local_keys_only_if_it_is_copied_whole(string kind)
    {
        var block = Of(kind);

        var merged = Merge(block.With(block.First), Local(PatternOf(block)));

        var isWhole = kind is "vips" or "track" or "sites" or "paths" or "routes" or "services" or "frontends" or "backends"
            or "scripts" or "examples";
        Assert.Equal(isWhole, ValueOf(merged, block.DottedKey) is not null);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Removal_is_reported_if_clients_address_the_entry(string kind)
    {
        var block = Of(kind);
        var (with, without) = (Read(block.With(block.First)).Settings!.Services, Read("").Settings!.Services);

        Assert.Equal(block.Removed, string.Join(", ", RemovedServices.Between(with, without).All));
        Assert.Empty(RemovedServices.Between(without, with).All);
    }

    [Theory]
    [InlineData("*:81", "*:88", "TCP port 0.0.0.0:81")]
    [InlineData("*:81", "10.77.0.11:81", "TCP port 0.0.0.0:81")]
    [InlineData("10.77.0.11:81", "*:81", "")]
    public void Changed_bind_is_a_removal_unless_it_accepts_the_same_clients(string before, string after, string removed)
    {
        var (old, next) = (Read($"ha.frontends.www.bind = \"{before}\""), Read($"ha.frontends.www.bind = \"{after}\""));

        Assert.Equal(removed, string.Join(", ", RemovedServices.Between(old.Settings!.Services, next.Settings!.Services).Noted));
    }

    [Theory]
    [InlineData("ha.sites.*.to", "to = [\"b:80\", \"a:80\"]", true)]
    [InlineData("ha.sites.*.*.*.to", "to = \"a:80\"", true)]
    [InlineData("ha.sites.shop.example.to", "health = /a", true)]
    [InlineData("ha.sites.shop.example.to.to", "health = /a", false)]
    [InlineData("ha.sites.*.example.to", "health = /a", false)]
    public void Local_key_tells_the_name_of_a_site_from_its_keys(string key, string change, bool isLocal) =>
        Assert.Equal(isLocal, HashOf(Local(key)) == HashOf($"{Local(key)}ha.sites.\"shop.example.to\".{change}"));

    [Theory]
    [InlineData("ha.site-defaults")]
    [InlineData("ha.sites.\"shop.example.to\"")]
    [InlineData("ha.sites.\"shop.example.to\".paths.\"/v1.0\"")]
    public void Secrets_of_a_site_are_hidden_at_every_level(string level)
    {
        var written = Read($$"""
            {{level}} {
              headers { Authorization = hunter2, X-Frame-Options = DENY }
              health = "/health?key=hunter2"
              rules = ["set-header X-Friend hunter2"]
              backend { check.headers = ["X-Friend: hunter2"], acls.friend = "hdr(X-Friend) hunter2" }
            }
            """).Written;

        var shown = Secrets.Hide(written).Select(value => value.Value).ToList();
        Assert.DoesNotContain(shown, value => value.Contains("hunter2"));
        Assert.Contains("DENY", shown);
    }

    private static string Local(string key) => $"ha.node.local-keys = [\"{key}\"]\n";

    private static string PatternOf(SampleBlock block) => $"{block.Kind.Locations[0]}.{block.Key}";

    private static string HashOf(string text) => Read(text).Settings!.Services.Fingerprint!.Hash;

    private static ConfigObject Merge(string shared, string own) => ConfigOverlay.Merge(Parse(Base + shared), Parse(Base + own));
}
