using HaActors.Import.Tests.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class HaproxyLogFormatTests
{
    private const string Web = "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n";
    private const string Log = "log stdout format raw local0";
    private const string Profile = $"{Log} profile p\nlog-profile p\non any format";

    // A node rejects a format with this item.
    private const string Invalid = "%{x";

    [Theory]
    [InlineData("%{+json}o %(a)ci %(path)HPO text %ST %(status)ST", """{"a": "%ci", "path": "%HPO", "status": %ST}""")]
    [InlineData("%{+json}o %(a:str)ST %(b)ms %(c)[lua.x]", """{"a": "%ST", "b": "%ms", "c": null}""")]
    [InlineData("%{+json}o %(a){+Q}[src,ipmask(24)]", """{"a": "%[src,ipmask(24)]"}""")]
    [InlineData("%(client)ci %(line){+Q}r 100%% %HPO", "%ci %{+Q}r 100%% %HPO")]
    public void Named_items_and_json_are_translated(string format, string expected)
    {
        var file = $"{Web}{Log}\nlog-format '{format}'";

        Assert.Equal(expected, ImportRun.Of(haproxy: file).AssertValid().Frontends.Single().LogFormat);
        Assert.Empty(Review(file));
    }

    [Theory]
    [InlineData($"{Log}\nlog-format '%[src,ipmask(24)] %r {Invalid}'", "whole addresses")]
    [InlineData($"{Log}\nlog-format '%ci %HP {Invalid}'", "the queries")]
    [InlineData($"{Log}\nlog-format '%ci %r {Invalid}'", null)]
    [InlineData($"log-format '%[src,ipmask(24)] %HP {Invalid}'", null)]
    [InlineData($"{Profile} '%[src,ipmask(24)] %r'", "whole addresses")]
    [InlineData($"{Profile} '%{{+json}}o %(a)ci %(b)HPO'", "the queries")]
    [InlineData($"{Profile} '%ci %HP%HQ'", null)]
    [InlineData($"http-request set-var(txn.a) src,ipmask(24)\n{Profile} '%[var(txn.a)]'", "whole addresses")]
    [InlineData($"log-format '%[src,ipmask(24)] %HP'\n{Profile} '%[src,ipmask(16)] %HP'", null)]
    [InlineData($"{Log}\nlog-profile unused\non any format '%[src,ipmask(24)]'", null)]
    [InlineData($"{Log}\nerror-log-format '%[src,ipmask(24)]'", "whole addresses")]
    public void Dropped_format_is_a_loss_only_if_the_log_then_has_what_it_hid(string lines, string? loss)
    {
        var blockers = Review(Web + lines);

        if (loss is null)
            Assert.Empty(blockers);
        else
            Assert.Contains(loss, Assert.Single(blockers));
    }

    private static string[] Review(string text)
    {
        using var files = new TempFiles();
        return ReviewedFile.Of(files.Write("haproxy.cfg", text)).Blockers;
    }
}
