using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class HaproxyParserTests
{
    [Theory]
    [InlineData(1200, true)]
    [InlineData(65001, true)]
    [InlineData(28591, false)]
    public void File_is_read_as_its_mark_says_and_a_comment_may_have_any_bytes(int codePage, bool hasBom)
    {
        using var files = new TempFiles();
        var encoding = Encoding.GetEncoding(codePage);
        var file = files.Write("haproxy.cfg", "");
        File.WriteAllBytes(
            file,
            [
                .. hasBom ? encoding.Preamble : [],
                .. encoding.GetBytes("# f\u00fcr uns\r\nlisten a\r\n\tbind *:80\r\n\tserver s1 10.0.10.4:80\r\n"),
            ]);
        using var output = new StringWriter();

        Assert.True(ImportCommand.Run(new(null, [file], null), output, TextWriter.Null));
        Assert.Contains("bind = [\"*:80\"]", output.ToString());
    }

    [Theory]
    [InlineData("haproxy", "listen a\n description f\u00fcr\n")]
    [InlineData("keepalived", "global_defs {\n router_id f\u00fcr\n}\n")]
    [InlineData("hfm", "a {\n test = \"f\u00fcr\"\n}\n")]
    public void Invalid_bytes_in_a_value_are_an_error_that_names_the_line(string program, string text)
    {
        using var files = new TempFiles();
        var file = files.Write("input", "");
        File.WriteAllText(file, text, Encoding.Latin1);
        using var errors = new StringWriter();
        ImportOptions options = new(Select("keepalived"), program == "haproxy" ? [file] : [], Select("hfm"));

        Assert.False(ImportCommand.Run(options, TextWriter.Null, errors));
        Assert.Contains($"{file}:2: the line contains invalid UTF-8: save the file as UTF-8", errors.ToString());

        string? Select(string name) => name == program ? file : null;
    }

    [Fact]
    public void Invalid_utf8_byte_does_not_corrupt_other_characters()
    {
        using var files = new TempFiles();
        var file = files.Write("haproxy.cfg", "");
        File.WriteAllBytes(
            file,
            [
                .. "# f"u8,
                0xFC,
                .. "r uns\nlisten a\n mode http\n http-request set-header X-Town \"Z\u00fcrich\"\n bind *:80\n server s1 10.0.10.4:80\n"u8,
            ]);
        using var output = new StringWriter();

        Assert.True(ImportCommand.Run(new(null, [file], null), output, TextWriter.Null));
        Assert.Contains("Z\u00fcrich", output.ToString());
    }

    [Theory]
    [InlineData("http-request deny if { path -f }")]
    [InlineData("http-request deny if { path -m }")]
    [InlineData("http-request deny if { path -u }")]
    [InlineData("acl a\n http-request deny if a")]
    public void Frontend_with_a_truncated_deny_rule_is_restricted_to_loopback(string rule)
    {
        using var files = new TempFiles();
        var file = files.Write("haproxy.cfg", $"listen a\n mode http\n bind *:80\n {rule}\n server s1 10.0.10.4:80\n");
        using var output = new StringWriter();

        Assert.True(ImportCommand.Run(new(null, [file], null), output, TextWriter.Null));
        Assert.Contains("bind = [\"127.0.0.1:80\"]", output.ToString());
    }

    [Fact]
    public void Environment_variables_in_double_quotes_are_expanded()
    {
        Environment.SetEnvironmentVariable("IMPORT_TEST_HOST", "10.0.10.4");
        var import = ImportRun.Of(haproxy: """
            global
                setenv PORT 8080
            backend app
                server s1 "${IMPORT_TEST_HOST}:$PORT"
                server s2 "${IMPORT_TEST_NONE-10.0.10.5}:80"
                server s3 "${IMPORT_TEST_NONE}:80"
            """);

        Assert.Equal(
            ["10.0.10.4:8080", "10.0.10.5:80"],
            Assert.Single(import.AssertValid().Backends).Servers.Select(server => $"{server.Host}:{server.Port}"));
        Assert.Equal(
            "haproxy.cfg:6: [changes behaviour] server: not imported: IMPORT_TEST_NONE is not set. "
            + "Run the import with HAProxy's environment.",
            Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("$PORT")]
    [InlineData("${PORT}")]
    [InlineData("'$PORT'")]
    public void Environment_variables_in_addresses_need_no_quotes(string port)
    {
        var import = ImportRun.Of(haproxy: $"""
            global
                setenv PORT 8080
            listen app
                bind 127.0.0.1:{port}
                server s1 10.0.10.4:{port} check
            """).AssertValid();

        Assert.Equal("127.0.0.1:8080", $"{Assert.Single(import.Frontends).Binds.Single()}");
        Assert.Equal(8080, Assert.Single(import.Backends).Servers.Single().Port);
    }

    [Fact]
    public void Http_request_rules_are_ignored_in_mode_tcp()
    {
        var import = ImportRun.Of(haproxy: """
            listen app
                bind 127.0.0.2:80
                http-request deny if { path_beg /admin }
                http-request set-header X-Proto http
                server s1 10.0.10.4:80
            """).AssertValid();

        Assert.Equal("127.0.0.2:80", $"{Assert.Single(import.Frontends).Binds.Single()}");
    }
}
