using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ImportCommandTests : IDisposable
{
    private const string Defaults = "defaults\n mode http\n maxconn 9\n timeout client 9s\n timeout server 9s\n";
    private const string Site = "listen web\n bind *:80\n server a 10.0.10.4:80\n";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("", 0, "changes behaviour 0, needs action 0, cosmetic 0")]
    [InlineData("option logasap", 0, "changes behaviour 0, needs action 0, cosmetic 1")]
    [InlineData("email-alert to root", 0, "changes behaviour 0, needs action 1, cosmetic 0")]
    [InlineData("future-keyword", 1, "changes behaviour 1, needs action 0, cosmetic 0")]
    public void Strict_import_fails_only_if_behaviour_changes(string line, int status, string summary)
    {
        var file = _files.Write("haproxy.cfg", Defaults + Site + line);

        var strict = Run("--strict", "--haproxy", file);

        Assert.Equal((status, 0), (strict.Status, Run("--haproxy", file).Status));
        Assert.Contains($"Summary: {summary}. For the differences", strict.Errors);
    }

    [Fact]
    public void Most_serious_warnings_come_last()
    {
        var file = _files.Write("haproxy.cfg", $"{Defaults}future-keyword\nemail-alert to root\n{Site}option dontlognull");

        var lines = Run("--haproxy", file).Errors.TrimEnd().Split('\n');

        Assert.Contains("[needs action] email-alert", lines[^3]);
        Assert.Contains("[changes behaviour] future-keyword", lines[^2]);
    }

    [Theory]
    [InlineData("--haproxy", "")]
    [InlineData("--keepalived", "! a comment\r\n\r\n")]
    [InlineData("--hfm", "\uFEFF# a comment")]
    public void Empty_input_is_an_error(string option, string text)
    {
        var run = Run(option, _files.Write("empty", text));

        Assert.Equal((1, ""), (run.Status, run.Output));
        Assert.Contains("the input is empty", run.Errors);
    }

    [Fact]
    public void Several_files_and_folders_are_read_as_one_configuration()
    {
        var (site, defaults) = (_files.Write("conf.d/20.cfg", Site), _files.Write("conf.d/10.cfg", Defaults));
        _files.Write("conf.d/30.cfg.old", "future-keyword");
        var single = _files.Write("whole", Defaults + Site);
        var whole = Run("--haproxy", single);
        whole.Errors = whole.Errors.Replace($"{single}:6:", $"{site}:1:");

        Assert.Equal(whole, Run("--haproxy", defaults, "--haproxy", site));
        Assert.Equal(whole, Run("--haproxy", Path.GetDirectoryName(site)!));
    }

    [Theory]
    [InlineData("--haproxy", Site + "maxconn\u00A05", "no-break space")]
    [InlineData("--haproxy", Site + "log-format “%ci”", "typographic quotes")]
    [InlineData("--keepalived", "global_defs {\n\u00A0router_id a\n}", "no-break space")]
    [InlineData("--keepalived", "global_defs {\n router_id “a”\n}", "typographic quotes")]
    [InlineData("--keepalived", "~SEQ(i,0xZ) x", "the arguments are invalid")]
    public void Non_breaking_spaces_and_typographic_quotes_produce_a_warning(string option, string text, string warning) =>
        Assert.Contains(warning, Run(option, _files.Write("input", text)).Errors);

    [Theory]
    [InlineData("--haproxy", "stats auth ops:hunter2")]
    [InlineData("--haproxy", "user ops insecure-password hunter2")]
    [InlineData("--haproxy", Defaults + Site + "http-request deny unless { hdr(X-Api-Key) -m future hunter2 }")]
    [InlineData("--keepalived", "auth_pass hunter2")]
    public void Warning_hides_secrets(string option, string text)
    {
        var errors = Run(option, _files.Write("input", text)).Errors;

        Assert.Contains("***", errors);
        Assert.DoesNotContain("hunter2", errors);
    }

    private static (int Status, string Output, string Errors) Run(params string[] arguments)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        return (HostCommands.Run(["import", .. arguments], output, errors), output.ToString(), errors.ToString());
    }
}
