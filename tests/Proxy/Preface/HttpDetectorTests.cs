using System.Text;
using HaActors.Net.Traffic;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Tests.Preface;

/// <summary>The expected results are those of <c>req.proto_http</c> in HAProxy 2.6.</summary>
public sealed class HttpDetectorTests
{
    [Theory]
    [InlineData("GET / HTTP/1.1\n\n")]
    [InlineData("\r\nGET / HTTP/1.1\r\n\r\n")]
    [InlineData("GET /\r\n")]
    [InlineData("GET  /\tHTTP/1.1\r\n\r\n")]
    [InlineData("PRI * HTTP/2.0\r\n\r\n")]
    [InlineData("CONNECT a:443 HTTP/1.1\r\nHost: a:443\r\n\r\n")]
    [InlineData("OPTIONS a SIP/2.0\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\na: b\r\n c\r\n\r\n")]
    public void Request_is_detected_at_its_last_byte(string text)
    {
        Assert.Equal(PrefaceState.Complete, Read(text));
        Assert.All(Enumerable.Range(0, text.Length), length => Assert.Equal(PrefaceState.Incomplete, Read(text[..length])));
    }

    [Theory]
    [InlineData("SSH-2.0-x\r\n")]
    [InlineData("SSH-2.0-x y\r\n")]
    [InlineData("GET /\u00e4 HTTP/1.1\r\n\r\n")]
    [InlineData("GET / http/1.1\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\na b\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\n a: b\r\n\r\n")]
    [InlineData("\u0016")]
    public void Other_data_is_not_http(string text) => Assert.Equal(PrefaceState.Invalid, Read(text));

    private static PrefaceState Read(string text) => HttpDetector.Read(Encoding.Latin1.GetBytes(text));
}
