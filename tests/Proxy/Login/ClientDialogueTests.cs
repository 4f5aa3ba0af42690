using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Login;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Login;

/// <summary>What the node replies before the login, and which credentials it reads. Each input arrives whole, and byte by byte.</summary>
public sealed class ClientDialogueTests
{
    private const LoginProtocol Imap = LoginProtocol.Imap, Pop3 = LoginProtocol.Pop3;

    public static TheoryData<LoginProtocol, string, string> Logins => new()
    {
        { Imap, "a LOGIN al pw\r\n", "|al|pw" },
        { Imap, "1 login carol*boss p]w\n", "|carol*boss|p]w" },
        { Imap, "a LOGIN \"a l\" \"p \\\"w\\\\ä%+\"\r\n", "|a l|p \"w\\ä%+" },
        { Imap, "a LOGIN {2}\r\nal {3}\r\n{1}\r\n", "+ OK\r\n+ OK\r\n|al|{1}" },
        { Imap, "a LOGIN al {3+}\r\npä\r\n", "|al|pä" },
        { Imap, "a LOGIN al \"\"\r\n", "|al|" },
        { Imap, $"a AUTHENTICATE PLAIN {Encode("al\0al\0pw")}\r\n", "|al|pw" },
        { Imap, $"a authenticate plain\r\n{Encode("al\0boss\0pw")}\r\n", "+ \r\nal|boss|pw" },
        { Imap, $"a AUTHENTICATE LOGIN\r\n{Encode("al")}\r\n{Encode("pw")}\r\n", "+ VXNlcm5hbWU6\r\n+ UGFzc3dvcmQ6\r\n|al|pw" },
        { Imap, $"a AUTHENTICATE LOGIN {Encode("al")}\r\n{Encode("pw")}\r\n", "+ UGFzc3dvcmQ6\r\n|al|pw" },
        { Pop3, "user al\r\npass  p w \r\n", "+OK Send the password.\r\n|al| p w " },
        { Pop3, $"AUTH PLAIN\r\n{Encode("\0al\0pw")}\r\n", "+ \r\n|al|pw" },
        { Pop3, $"USER bo\r\nAUTH LOGIN {Encode("al")}\r\n{Encode("pw")}\r\n", "+OK Send the password.\r\n+ UGFzc3dvcmQ6\r\n|al|pw" },
    };

    public static TheoryData<LoginProtocol, string> MalformedLogins => new()
    {
        { Imap, "a LOGIN al\r\n" },
        { Imap, "a LOGIN \"\" pw\r\n" },
        { Imap, "a LOGIN al pw more\r\n" },
        { Imap, "a LOGIN al \"pw\r\n" },
        { Imap, "a LOGIN al p\0w\r\n" },
        { Imap, "a LOGIN al {10+}\r\npw\r\nb NOOP\r\n" },
        { Imap, $"a LOGIN {new string('n', LoginLimits.MaxNameLength + 1)} pw\r\n" },
        { Imap, $"a LOGIN al {new string('p', LoginLimits.MaxPasswordLength + 1)}\r\n" },
        { Imap, "a AUTHENTICATE PLAIN !!!!\r\n" },
        { Imap, $"a AUTHENTICATE PLAIN {Encode("al\0pw")}\r\n" },
        { Imap, $"a AUTHENTICATE PLAIN {Encode("\0al\0pw\0")}\r\n" },
        { Pop3, $"AUTH PLAIN {Encode("\0al\r\nDELE 1\0pw")}\r\n" },
        { Pop3, "PASS pw\r\n" },
        { Pop3, "USER a\rl\r\n" },
    };

    [Theory]
    [MemberData(nameof(Logins))]
    public void Login_is_decoded(LoginProtocol protocol, string input, string expected) => Assert.Equal(expected, Run(protocol, input));

    [Theory]
    [MemberData(nameof(MalformedLogins))]
    public void Malformed_login_is_refused_without_being_repeated(LoginProtocol protocol, string input) => Assert.Matches(
        @"^(a BAD|-ERR) The name or password is missing, malformed or too long\.\r\n$", Run(protocol, input));

    [Theory]
    [InlineData(Imap, "a LOGIN al pw\r\n", "a NO [PRIVACYREQUIRED]")]
    [InlineData(Imap, "a LOGIN al {2}\r\n", "a NO [PRIVACYREQUIRED]")]
    [InlineData(Imap, "a AUTHENTICATE PLAIN\r\n", "a NO [PRIVACYREQUIRED]")]
    [InlineData(Imap, "a AUTHENTICATE LOGIN YWw=\r\n", "a NO [PRIVACYREQUIRED]")]
    [InlineData(Pop3, "USER al\r\n", "-ERR [SYS/PERM]")]
    [InlineData(Pop3, "PASS pw\r\n", "-ERR [SYS/PERM]")]
    [InlineData(Pop3, "AUTH PLAIN\r\n", "-ERR [SYS/PERM]")]
    public void Password_is_not_requested_before_STARTTLS(LoginProtocol protocol, string input, string status) =>
        Assert.Equal($"{status} Passwords are accepted only with TLS.\r\n", Run(protocol, input, hasTls: false));

    [Theory]
    [InlineData(Imap, "a CAPABILITY\r\n", "a STARTTLS\r\n", "LITERAL+ STARTTLS LOGINDISABLED\r\n", "LITERAL+ AUTH=PLAIN AUTH=LOGIN\r\n")]
    [InlineData(Pop3, "CAPA\r\n", "STLS\r\n", "CODE\r\nSTLS\r\n.\r\n", "CODE\r\nUSER\r\nSASL PLAIN LOGIN\r\n.\r\n")]
    public void Capabilities_change_with_STARTTLS(LoginProtocol protocol, string query, string start, string before, string after)
    {
        var replies = Run(protocol, query + start + query + start, hasTls: false).Split("<StartTls>");

        Assert.Equal(2, replies.Length);
        Assert.Contains(before, replies[0]);
        Assert.Contains(after, replies[1]);
        Assert.EndsWith("TLS is already active or not available.\r\n", replies[1]);
    }

    [Theory]
    [InlineData(Imap, "a ID (\"name\" {1}\r\nx)\r\n", "+ OK\r\n* ID NIL\r\na OK Completed.\r\n")]
    [InlineData(Imap, "a LOGOUT\r\n", "* BYE Logging out.\r\na OK Completed.\r\n<Logout>")]
    [InlineData(Imap, "a AUTHENTICATE XOAUTH2 abcd\r\n", "a NO Unsupported authentication mechanism.\r\n")]
    [InlineData(Imap, "a AUTHENTICATE PLAIN\r\n*\r\nb NOOP\r\n", "+ \r\na BAD Authentication cancelled.\r\nb OK Completed.\r\n")]
    [InlineData(Imap, "a APPEND INBOX {5}\r\n", "a BAD Unknown command, or not valid before the login.\r\n")]
    [InlineData(Imap, "{0}\na ID NIL\r\n", "* BAD Invalid tag.\r\n* ID NIL\r\na OK Completed.\r\n")]
    [InlineData(Imap, "+ LOGIN al pw\r\n", "* BAD Invalid tag.\r\n")]
    [InlineData(Imap, "a LOGIN al {99999999999999999999}\r\n", "* BYE The command is too long.\r\n<Reject>")]
    [InlineData(Pop3, "AUTH\r\nQUIT\r\n", "+OK\r\nPLAIN\r\nLOGIN\r\n.\r\n+OK Logging out.\r\n<Logout>")]
    public void Other_command_gets_its_reply(LoginProtocol protocol, string input, string reply) =>
        Assert.Equal(reply, Run(protocol, input));

    [Theory]
    [InlineData(Imap, "a NOOP\r\n", LoginLimits.MaxCommands + 1, "Too many commands before the login.")]
    [InlineData(Pop3, "CAPA\r\n", LoginLimits.MaxCommands + 1, "Too many commands before the login.")]
    [InlineData(Imap, "GET / HTTP/1.1\r\n", LoginLimits.MaxInvalidCommands, "Too many invalid commands.")]
    [InlineData(Pop3, "\r\n", LoginLimits.MaxInvalidCommands, "Too many invalid commands.")]
    [InlineData(Imap, "a", LoginLimits.MaxInputLength, "The command is too long.")]
    [InlineData(Imap, "a ID {0+}\r\n", LoginLimits.MaxLiterals + 1, "The command is too long.")]
    [InlineData(Pop3, "a", LoginLimits.MaxInputLength, "The command is too long.")]
    public void Client_is_rejected_exactly_at_the_bound(LoginProtocol protocol, string part, int count, string reason)
    {
        Assert.DoesNotContain("<Reject>", Run(protocol, string.Concat(Enumerable.Repeat(part, count - 1))));
        Assert.EndsWith($"{reason}\r\n<Reject>", Run(protocol, string.Concat(Enumerable.Repeat(part, count))));
    }

    [Fact]
    public void Valid_command_forgives_invalid_ones() =>
        Assert.EndsWith("|al|pw", Run(Pop3, "UTF8\r\nLANG\r\nCAPA\r\nXOIP\r\nAPOP a b\r\nUSER al\r\nPASS pw\r\n"));

    [Fact]
    public void Login_allocates_nothing()
    {
        var machines = new LoginMachines();
        var command = Encoding.ASCII.GetBytes($"a AUTHENTICATE PLAIN {Encode("al\0boss\0pw")}\r\n");
        var input = new byte[command.Length];
        var replies = "* OK\r\n+ \r\na OK\r\n"u8.ToArray();
        var step = ServerStep.Failed;

        Allocations.AssertNone(() =>
        {
            var output = new HeadWriter(stackalloc byte[LoginLimits.MaxOutputLength]);
            command.CopyTo(input, 0);
            machines.Client.Begin(offersTls: false, acceptsPasswords: true, ref output);
            machines.Client.Read(input, ref output, out _);
            machines.Server.Begin();
            step = machines.Server.Read(replies, ref output);
        });

        Assert.Equal(ServerStep.Accepted, step);
    }

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns the replies after the greeting, with each login as IDENTITY|NAME|PASSWORD and other steps in brackets.</summary>
    private static string Run(LoginProtocol protocol, string input, bool hasTls = true)
    {
        var whole = Run(protocol, Encoding.UTF8.GetBytes(input), hasTls, LoginLimits.MaxInputLength);
        Assert.Equal(whole, Run(protocol, Encoding.UTF8.GetBytes(input), hasTls, readLength: 1));
        return whole;
    }

    private static string Run(LoginProtocol protocol, Span<byte> input, bool hasTls, int readLength)
    {
        var machines = new LoginMachines { Protocol = protocol };
        var login = machines.Credentials;
        var buffer = new byte[LoginLimits.MaxOutputLength];
        var output = new HeadWriter(buffer);
        machines.Client.Begin(offersTls: !hasTls, acceptsPasswords: hasTls, ref output);
        var transcript = new StringBuilder();
        var received = 0;
        while (true)
        {
            output = new HeadWriter(buffer);
            var step = machines.Client.Read(input[..received], ref output, out var consumed);
            input = input[consumed..];
            received -= consumed;
            transcript.Append(Encoding.UTF8.GetString(output.Written));
            if (step == ClientStep.Login)
                transcript.AppendJoin('|', new[] { login.Identity, login.Name, login.Password }.Select(Decode));
            else if (step is not (ClientStep.Continue or ClientStep.NeedsInput))
                transcript.Append('<').Append(step).Append('>');
            if (step is ClientStep.Logout or ClientStep.Reject || (step == ClientStep.NeedsInput && received == input.Length))
                return transcript.ToString();
            if (step == ClientStep.NeedsInput)
                received = Math.Min(received + readLength, input.Length);
        }

        static string Decode(LoginText text) => Encoding.UTF8.GetString(text.Value);
    }
}
