using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Login;
using static HaActors.Bench.Fuzz.Invariant;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for the login phase of IMAP and POP3: what clients send, and what servers reply.</summary>
internal static class LoginParsers
{
    private const string Plain = "YWwAYm9zcwBwdw==";

    private static readonly string[] ImapTokens =
    [
        "a ", "LOGIN ", "AUTHENTICATE ", "PLAIN", "STARTTLS", "ID ", "NOOP", "LOGOUT", "{1}\r\n", "{0}\n", "{2+}\r\n", "{9000}", "\"", "\\",
        "\r\n", "*", "=", "ä", "\0", Plain, "* OK ", "* BYE ", "+ ", "a OK ", "a NO ",
    ];

    private static readonly string[] Pop3Tokens =
        ["USER ", "PASS ", "AUTH ", "PLAIN", "LOGIN", "STLS", "CAPA", "QUIT", "\r\n", "*", "=", "\0", Plain, "+OK ", "-ERR ", "+ "];

    public static IEnumerable<FuzzTarget> All =>
    [
        Create("imap-client", input => FuzzClient(LoginProtocol.Imap, input), ImapTokens,
            "a CAPABILITY\r\nb LOGIN {2}\r\nc STARTTLS\r\nd LOGIN \"a\\\"l\" {3}\r\npä\r\n",
            $"a ID (\"name\" {{1+}}\r\nx)\r\na STARTTLS\r\nb AUTHENTICATE PLAIN\r\n{Plain}\r\n"
                + "c AUTHENTICATE LOGIN YWw=\r\ncHc=\r\nd LOGOUT\r\n"),
        Create("pop3-client", input => FuzzClient(LoginProtocol.Pop3, input), Pop3Tokens,
            "CAPA\r\nUSER al\r\nSTLS\r\nUSER al\r\nPASS p w\r\nQUIT\r\n",
            $"STLS\r\nAUTH\r\nAUTH PLAIN {Plain}\r\nAUTH LOGIN\r\nYWw=\r\ncHc=\r\n"),
        Create("imap-server", input => FuzzServer(LoginProtocol.Imap, input), ImapTokens,
            "* OK ready\r\n+ OK\r\n* CAPABILITY IMAP4rev1\r\na OK in\r\n* 1 EXISTS\r\n", "* OK ready\r\n* BYE no\r\na NO [LIMIT] no\r\n"),
        Create("pop3-server", input => FuzzServer(LoginProtocol.Pop3, input), Pop3Tokens,
            "+OK ready\r\n+OK\r\n+OK in\r\n", "+OK ready\r\n+ \r\n-ERR [AUTH] no\r\n"),
    ];

    private static FuzzTarget Create(string name, FuzzTarget.Parser parse, string[] tokens, params string[] samples) =>
        new(name, [.. samples.Select(Encoding.UTF8.GetBytes)], [.. tokens.Select(Encoding.UTF8.GetBytes)], parse)
        {
            MaxLength = LoginLimits.MaxInputLength + 1000,
        };

    /// <summary>The dialogue must not depend on how the input is split into reads.</summary>
    private static long FuzzClient(LoginProtocol protocol, Span<byte> input)
    {
        var whole = RunClient(protocol, input.ToArray(), LoginLimits.MaxInputLength, out var path);
        Require(whole == RunClient(protocol, input, 1 + (input.Length % 7) + (input.Length / 100), out _));
        return path;
    }

    private static string RunClient(LoginProtocol protocol, Span<byte> input, int readLength, out long path)
    {
        var machines = new LoginMachines { Protocol = protocol };
        Span<byte> output = stackalloc byte[LoginLimits.MaxOutputLength];
        var reply = new HeadWriter(output);
        machines.Client.Begin(offersTls: true, acceptsPasswords: false, ref reply);
        var transcript = new StringBuilder();
        var received = 0;
        var hasTls = false;
        path = 0;
        while (true)
        {
            reply = new HeadWriter(output);
            var step = machines.Client.Read(input[..received], ref reply, out var consumed);
            Require(!reply.Overflowed && consumed <= received && (reply.Length == 0 || reply.Written.EndsWith("\r\n"u8)));
            transcript.Append(Encoding.Latin1.GetString(reply.Written));
            input = input[consumed..];
            received -= consumed;
            hasTls |= step == ClientStep.StartTls;
            if (step == ClientStep.Login)
            {
                Require(hasTls);
                transcript.Append(RepeatLogin(machines));
                machines.Credentials.Clear();
            }

            if (step is ClientStep.Logout or ClientStep.Reject || (step == ClientStep.NeedsInput && received == input.Length))
                return transcript.ToString();
            if (step == ClientStep.NeedsInput)
                received = Math.Min(Math.Min(received + readLength, input.Length), LoginLimits.MaxInputLength);
            else
                path = ((path * 31) + (int)step + (reply.Length / 16 * 8)) % 4093;
        }
    }

    /// <summary>A server that parses as the node does must receive exactly one login, with the client's credentials.</summary>
    private static string RepeatLogin(LoginMachines node)
    {
        var server = new LoginMachines { Protocol = node.Protocol };
        var replies = new HeadWriter(stackalloc byte[LoginLimits.MaxInputLength]);
        var requests = new HeadWriter(stackalloc byte[LoginLimits.MaxOutputLength]);
        server.Client.Begin(offersTls: false, acceptsPasswords: true, ref replies);
        node.Server.Begin();
        var start = 0;
        var step = ClientStep.Continue;
        for (var turn = 0; step != ClientStep.Login; turn++)
        {
            Require(turn < 3 && node.Server.Read(replies.WrittenFrom(0), ref requests) == ServerStep.NeedsInput);
            step = server.Client.Read(requests.WrittenFrom(start), ref replies, out var consumed);
            start += consumed;
        }

        Require(!requests.Overflowed && start == requests.Length && Describe(server.Credentials) == Describe(node.Credentials));
        return Describe(node.Credentials);
    }

    private static string Describe(Credentials login) => string.Join(
        '\n', new[] { login.Identity, login.Name, login.Password }.Select(part => Encoding.Latin1.GetString(part.Value)));

    private static long FuzzServer(LoginProtocol protocol, Span<byte> input)
    {
        input = input[..Math.Min(input.Length, LoginLimits.MaxInputLength)];
        var machines = new LoginMachines { Protocol = protocol };
        var variant = input.Length % 3;
        machines.Credentials.Tag.TrySet("a"u8);
        machines.Credentials.TrySetPlain(variant switch { 0 => "\0al\0pw"u8, 1 => "\0äl\0pä"u8, _ => "al\0boss\0pw"u8 });
        var login = machines.Server;
        login.Begin();
        var request = new HeadWriter(stackalloc byte[LoginLimits.MaxOutputLength]);
        var step = login.Read(input, ref request);
        Require(!request.Overflowed && login.ReplyStart <= login.ReplyEnd && login.ReplyEnd <= input.Length);
        if (step is ServerStep.Accepted or ServerStep.Refused)
            Require(request.Length > 0 && input[login.ReplyStart..login.ReplyEnd].EndsWith("\n"u8));
        return (request.Length * 100) + (variant * 10) + (int)step;
    }
}
