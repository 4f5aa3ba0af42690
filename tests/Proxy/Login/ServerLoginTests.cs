using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Login;

namespace HaActors.Proxy.Tests.Login;

/// <summary>What the node sends to a server, and which of the server's lines reach the client.</summary>
public sealed class ServerLoginTests
{
    private const LoginProtocol Imap = LoginProtocol.Imap, Pop3 = LoginProtocol.Pop3;

    [Theory]
    [InlineData(Imap, "|al|p\"\\w", "* OK hi\r\na OK in\r\n", "a LOGIN \"al\" \"p\\\"\\\\w\"\r\n")]
    [InlineData(Imap, "|äl|pw", "* OK hi\r\n+ OK\r\na OK in\r\n", "a LOGIN {3}\r\näl \"pw\"\r\n")]
    [InlineData(Imap, "|äl|pä", "* OK hi\r\n+ OK\r\n+\r\na OK in\r\n", "a LOGIN {3}\r\näl {3}\r\npä\r\n")]
    [InlineData(Imap, "al|boss|pw", "* OK hi\r\n+ \r\na OK in\r\n", "a AUTHENTICATE PLAIN\r\nYWwAYm9zcwBwdw==\r\n")]
    [InlineData(Pop3, "|al|p w", "+OK hi\r\n+OK\r\n+OK in\r\n", "USER al\r\nPASS p w\r\n")]
    [InlineData(Pop3, "al|boss|pw", "+OK hi\r\n+ \r\n+OK in\r\n", "AUTH PLAIN\r\nYWwAYm9zcwBwdw==\r\n")]
    public void Credentials_are_repeated_unchanged(LoginProtocol protocol, string login, string replies, string requests) =>
        Assert.Equal((requests, protocol == Imap ? "Accepted: a OK in\r\n" : "Accepted: +OK in\r\n"), Run(protocol, login, replies));

    [Theory]
    [InlineData(Imap, "* OK hi\r\n* CAPABILITY X\r\na OK in\r\n", "Accepted: * CAPABILITY X\r\na OK in\r\n")]
    [InlineData(Imap, "* OK hi\r\n* BAD [ALERT] x\r\na NO no\r\n* BYE\r\n", "Refused: * BAD [ALERT] x\r\na NO no\r\n")]
    [InlineData(Imap, "* OK hi\r\n* BYE leaving\r\na NO [LIMIT] no\r\n", "Refused: a NO [LIMIT] no\r\n")]
    [InlineData(Imap, "* OK hi\r\n* BYE leaving\r\n", "NeedsInput")]
    [InlineData(Imap, "* OK hi\r\nab OK in\r\n", "Failed")]
    [InlineData(Imap, "* OK hi\r\n+ more\r\n", "Failed")]
    [InlineData(Pop3, "+OK hi\r\n-ERR no such user\r\n", "Refused: -ERR no such user\r\n")]
    [InlineData(Pop3, "+OK hi\r\n+OK\r\n-ERR [AUTH] no\r\n", "Refused: -ERR [AUTH] no\r\n")]
    public void Reply_decides_the_result(LoginProtocol protocol, string replies, string result) =>
        Assert.Equal(result, Run(protocol, "|al|pw", replies).Result);

    [Theory]
    [InlineData(Imap, "* BYE full\r\n")]
    [InlineData(Imap, "* PREAUTH in\r\n")]
    [InlineData(Imap, "+OK hi\r\n")]
    [InlineData(Pop3, "-ERR [SYS/TEMP] full\r\n")]
    [InlineData(Pop3, "220 mx\r\n")]
    public void Server_without_a_proper_greeting_gets_no_password(LoginProtocol protocol, string greeting) =>
        Assert.Equal(("", "Failed"), Run(protocol, "|al|pw", greeting));

    [Fact]
    public void Endless_reply_fails() =>
        Assert.Equal("Failed", Run(Imap, "|al|pw", "* OK hi\r\n".PadRight(LoginLimits.MaxInputLength, '*')).Result);

    [Fact]
    public void Longest_login_fits_the_output()
    {
        var login = $"|{new string('"', LoginLimits.MaxNameLength)}|{new string('"', LoginLimits.MaxPasswordLength)}";

        Assert.EndsWith("\"\r\n", Run(Imap, login, "* OK hi\r\n").Requests);
    }

    /// <param name="login">IDENTITY|NAME|PASSWORD.</param>
    /// <param name="replies">Arrives byte by byte.</param>
    private static (string Requests, string Result) Run(LoginProtocol protocol, string login, string replies)
    {
        var machines = new LoginMachines { Protocol = protocol };
        Assert.True(machines.Credentials.Tag.TrySet("a"u8));
        Assert.True(machines.Credentials.TrySetPlain(Encoding.UTF8.GetBytes(login.Replace('|', '\0'))));
        var input = Encoding.UTF8.GetBytes(replies);
        var output = new HeadWriter(new byte[LoginLimits.MaxOutputLength]);
        var server = machines.Server;
        server.Begin();
        var step = ServerStep.NeedsInput;
        for (var length = 1; length <= input.Length && step == ServerStep.NeedsInput; length++)
            step = server.Read(input.AsSpan(0, length), ref output);
        var reply = Encoding.UTF8.GetString(input[server.ReplyStart..server.ReplyEnd]);
        var hasReply = step is ServerStep.Accepted or ServerStep.Refused;
        return (Encoding.UTF8.GetString(output.Written), hasReply ? $"{step}: {reply}" : $"{step}");
    }
}
