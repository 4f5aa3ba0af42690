using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Tests.Shared;

internal static partial class SocketExtensions
{
    public static void SendText(this Socket socket, string text) => socket.Send(Encoding.Latin1.GetBytes(text));

    /// <summary>Sends a text, then repeats a chunk. Returns false if the peer aborted or the send timed out.</summary>
    /// <param name="more">The minimum number of bytes to send after the text.</param>
    /// <param name="chunk">The chunk to repeat; null for 100,000 zero bytes.</param>
    public static bool TrySendBulk(this Socket socket, string text, long more, string? chunk = null)
    {
        var bytes = chunk is null ? new byte[100_000] : Encoding.Latin1.GetBytes(chunk);
        try
        {
            socket.SendText(text);
            for (; more > 0; more -= bytes.Length)
                socket.Send(bytes);
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Asserts that the expected text arrives next, ignoring the Date header that the proxy adds to responses.</summary>
    public static void Expect(this Socket socket, string expected)
    {
        var received = new StringBuilder();
        var text = "";
        while (text.Length < expected.Length || (text != expected && PartOfDate().IsMatch(text)))
        {
            received.Append(Encoding.Latin1.GetString(socket.ReceiveExactly(Math.Max(1, expected.Length - text.Length))));
            text = WithoutDate(received.ToString());
        }

        Assert.Equal(expected, text);
    }

    public static string WithoutDate(string response) => Date().Replace(response, "");

    public static byte[] ReceiveExactly(this Socket socket, int count)
    {
        var bytes = new byte[count];
        for (var got = 0; got < count;)
        {
            var more = socket.Receive(bytes, got, count - got, SocketFlags.None);
            Assert.NotEqual(0, more);
            got += more;
        }

        return bytes;
    }

    /// <summary>Reads until the peer closes, and removes the Date header that the proxy adds to responses.</summary>
    public static string ReceiveToEnd(this Socket socket)
    {
        var all = new StringBuilder();
        var bytes = new byte[4096];
        while (socket.Receive(bytes) is var got and > 0)
            all.Append(Encoding.Latin1.GetString(bytes, 0, got));
        return WithoutDate(all.ToString());
    }

    public static void ExpectEof(this Socket socket) => Assert.Equal(0, socket.Receive(new byte[1]));

    public static void ExpectReset(this Socket socket)
    {
        var error = Assert.Throws<SocketException>(() => socket.Receive(new byte[1]));
        Assert.Equal(SocketError.ConnectionReset, error.SocketErrorCode);
    }

    /// <summary>Closes with RST.</summary>
    public static void Abort(this Socket socket)
    {
        socket.LingerState = new LingerOption(true, 0);
        socket.Dispose();
    }

    [GeneratedRegex(@"(?<=\r\n)Date: \w{3}, [\w :]{20} GMT\r\n")]
    private static partial Regex Date();

    [GeneratedRegex(@"(\r|\r\n(D(a(t(e(:[\w ,:]{0,30}\r?)?)?)?)?)?)$")]
    private static partial Regex PartOfDate();
}
