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
}
