namespace HaActors.Import.Tests;

public sealed class HaproxyCaptureTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("http-request capture path len 9", false)]
    public void Response_rule_reads_a_captured_header_unless_another_capture_has_its_index(string earlier, bool isReturned)
    {
        var import = ImportRun.Of(haproxy: $$"""
            listen in
                mode http
                bind *:80
                {{earlier}}
                capture request header Origin len 128
                http-response set-header X-Origin %[capture.req.hdr(0)] if { capture.req.hdr(0) -m found }
                server a 10.0.10.4:80
            """);
        using var proxy = new ImportedProxy(import.AssertValid());

        proxy.SendRequest("/", "HTTP/1.1 204 No Content\r\n\r\n", out var response, "Origin: http://a.test\r\n");

        Assert.Equal(isReturned, response.Contains("X-Origin: http://a.test\r\n"));
        Assert.Equal(isReturned, import.Warnings.IsEmpty);
    }

    [Theory]
    [InlineData("", "METH_GET", true)]
    [InlineData("", "METH_OPTIONS", false)]
    [InlineData("", "!{ method GET }", false)]
    [InlineData("acl reads method GET\nhttp-request allow if reads", "reads", true)]
    [InlineData("default_backend app\nbackend app\nmode http", "METH_GET", true)]
    public void Response_rule_tests_the_method(string earlier, string condition, bool matches)
    {
        var import = ImportRun.Of(haproxy: $"listen web\nmode http\nbind *:80\n{earlier}\n"
            + $"http-response set-header X-Match yes if {condition}\nserver a 10.0.10.4:80");
        using var proxy = new ImportedProxy(import.AssertValid());

        proxy.SendRequest("/", "HTTP/1.1 204 No Content\r\n\r\n", out var response);

        Assert.Equal(matches, response.Contains("X-Match: yes\r\n"));
        Assert.DoesNotContain("not imported", import.ErrorText);
    }

    [Theory]
    [InlineData("", "%bi:%bp %{+Q}[fhdr(X-Team)]")]
    [InlineData("capture request header Authorization len 9", "%bi:%bp -")]
    [InlineData("http-request capture src len 9", "%bi:%bp -")]
    public void Log_format_reads_a_captured_header_whose_number_is_known(string earlier, string expected)
    {
        var import = ImportRun.Of(haproxy: $"listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n{earlier}\n"
            + "capture request header X-Team len 9\nlog-format \"%bi:%bp %{+Q}[capture.req.hdr(0)]\"");

        import.AssertValid();
        Assert.Contains($"\"{expected}\"", import.Text);
    }
}
