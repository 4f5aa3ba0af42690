using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Lmtp;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Login.LoginSite;

namespace HaActors.Proxy.Tests.Delivery;

public sealed class LmtpSessionTests : IDisposable
{
    private const string Message = "Subject: a\r\n\r\n..\r\nb\r\n.\r\n";

    private readonly DeliverySite _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Message_reaches_each_server_and_the_replies_have_the_order_of_the_recipients()
    {
        var first = _site.Add(0, Alice);
        var second = _site.Add(1, $"{Bob}+news");
        _site.Client.SendText($"RCPT TO:<{Alice}+x>\r\nRCPT TO:<{Alice}+y>\r\n");
        _site.Answer(first, $"{Alice}+x", "550 unknown\r\n");
        _site.Answer(first, $"{Alice}+y", "250 again\r\n");
        _site.BeginMessage(first, second);
        _site.Send(Message, first, second);

        second.SendText("552-too\r\n552 full\r\n");
        second.Expect("QUIT\r\n");
        first.SendText("250 one\r\n250 three\r\n");

        _site.Client.Expect("250 one\r\n552-too\r\n552 full\r\n250 three\r\n");
        Assert.Matches($" app/s1 .* \"{Alice}\"", _site.Proxy.NextLogLine());
    }

    [Theory]
    [InlineData("554 go away\r\n")]
    [InlineData("* OK IMAP\r\n")]
    [InlineData("220 SMTP\r\n", "500 unknown command\r\n")]
    [InlineData("220 ready\r\n", "250 s\r\n", "421 shutting down\r\n")]
    [InlineData("220 ready\r\n", "250 s\r\n", "250 sender\r\n", "354 what\r\n")]
    public void Server_without_a_valid_dialogue_defers_only_its_own_recipients(params string[] replies)
    {
        _site.Client.SendText($"RCPT TO:<{Alice}>\r\n");
        var broken = _site.Accept(0);

        foreach (var reply in replies)
        {
            broken.SendText(reply);
            while (reply != replies[^1] && broken.ReceiveExactly(1)[0] != '\n')
            {
            }
        }

        _site.ExpectCodes("451");
        _site.Add(1, Bob);
    }

    [Fact]
    public void Refusal_of_the_sender_is_the_reply_for_each_recipient_of_that_server()
    {
        _site.Open(0, Alice).SendText("553 bad sender\r\n");
        _site.Client.SendText($"RCPT TO:<{Alice}+x>\r\nDATA\r\n");

        _site.ExpectCodes("553 553 503");
    }

    [Theory]
    [InlineData("554 no\r\n")]
    [InlineData("250 stored\r\n")]
    [InlineData("354 go\r\n250 stored\r\n")]
    public void Reply_before_the_end_of_the_message_neither_accepts_nor_bounces_it(string reply)
    {
        var server = _site.Add(0, Alice);
        _site.Client.SendText("DATA\r\n");
        server.Expect("DATA\r\n");

        server.SendText(reply);
        server.ExpectReset();
        _site.Client.SendText(Message);

        _site.ExpectCodes("354 451");
    }

    [Fact]
    public void Server_that_fails_after_the_message_keeps_the_replies_that_it_has_sent()
    {
        var first = _site.Add(0, Alice);
        _site.Client.SendText($"RCPT TO:<{Alice}+x>\r\n");
        _site.Answer(first, $"{Alice}+x", "250 again\r\n");
        var second = _site.Add(1, Bob);
        _site.BeginMessage(first, second);
        _site.Send(Message, first, second);

        first.SendText("250 one\r\n");
        first.Close();
        second.SendText("250 three\r\n");

        _site.ExpectCodes("250 451 250");
    }

    [Fact]
    public void Dot_next_to_a_bare_LF_does_not_end_the_message_at_the_server()
    {
        var server = _site.Add(0, Alice);
        _site.BeginMessage(server);

        _site.Client.SendText("a\n.\nMAIL FROM:<>\r\n.\nb\n.\r\n.\r\n");

        server.Expect("a\n..\nMAIL FROM:<>\r\n..\nb\n..\r\n.\r\n");
    }

    [Fact]
    public async Task Large_message_is_streamed_at_the_pace_of_the_server()
    {
        const int Length = 30_000_000;
        var server = _site.Add(0, Alice);
        _site.BeginMessage(server);
        var sending = Task.Run(() => _site.Client.TrySendBulk("", Length));

        for (var received = 0; received < Length; received += 1_000_000)
        {
            server.ReceiveExactly(1_000_000);
            Assert.InRange(_site.Proxy.Plane.Loops[0].Memory.Charged, 0, 200_000);
        }

        Assert.True(await sending);
    }

    [Fact]
    public void Client_that_leaves_in_the_message_has_it_discarded()
    {
        var server = _site.Add(0, Alice);
        _site.BeginMessage(server);
        _site.Send("a\r\n", server);

        _site.Client.Close();

        server.ExpectReset();
    }

    [Fact]
    public void Hold_waits_for_the_running_delivery_even_without_its_client()
    {
        var server = _site.Add(0, Alice);
        _site.BeginMessage(server);
        _site.Hold(Bob);
        Assert.Equal(0, _site.Proxy.Plane.CountMovedDeliveries());

        _site.Hold(Alice);
        _site.Send(Message, server);
        _site.Client.Abort();
        new LoopClock(_site.Proxy).Advance(1200);
        Assert.Equal(1, _site.Proxy.Plane.CountMovedDeliveries());
        server.SendText("250 stored\r\n");
        server.Expect("QUIT\r\n");

        Assert.Equal(0, _site.Proxy.Plane.CountMovedDeliveries());
    }

    [Fact]
    public void Held_user_is_deferred_while_others_get_the_message()
    {
        _site.Hold(Alice);

        _site.Client.SendText($"RCPT TO:<{Alice}+x>\r\n");

        _site.ExpectCodes("451");
        _site.Add(1, Bob);
    }

    [Fact]
    public void Unfinished_message_delays_a_move_only_for_a_while()
    {
        _site.Proxy.Plane.OpenFrontend(_site.Frontend with { MaxConnections = 77 });
        var first = _site.Add(0, Alice);
        var second = _site.Add(1, Bob);
        _site.BeginMessage(first, second);
        var clock = new LoopClock(_site.Proxy);
        _site.Hold(Alice);

        clock.Advance(LmtpLimits.MoveMilliseconds / 2);
        _site.Send("a\r\n", first, second);
        clock.Advance((LmtpLimits.MoveMilliseconds / 2) + 1100);

        first.ExpectReset();
        _site.Send(Message, second);
        second.SendText("250 stored\r\n");
        _site.ExpectCodes("451 250");
    }

    [Fact]
    public void Silent_server_defers_its_recipient()
    {
        var clock = new LoopClock(_site.Proxy);
        _site.Open(0, Alice);

        clock.Advance(LmtpLimits.OpeningMilliseconds + 200);

        _site.ExpectCodes("451");
    }

    [Fact]
    public void Closing_the_sessions_of_one_server_leaves_the_delivery_to_the_other()
    {
        var first = _site.Add(0, Alice);
        var second = _site.Add(1, Bob);
        _site.BeginMessage(first, second);
        _site.Send(Message, first, second);

        Assert.Equal(1, _site.Proxy.Plane.KillSessions(new SessionFilter(Backend: "app", Server: "s2")));
        first.SendText("250 stored\r\n");

        _site.ExpectCodes("250 451");
    }

    [Fact]
    public void Reload_ends_a_connection_only_if_it_shuts_the_client_out()
    {
        _site.Proxy.Plane.OpenFrontend(_site.Frontend with { MaxConnections = 77 });
        _site.Client.SendText("RSET\r\nMAIL FROM:<>\r\nRSET\r\n");
        _site.ExpectCodes("250 250 250");

        _site.Proxy.Plane.OpenFrontend(_site.Frontend with { ConnectionRules = [new(null, new RejectAction())] });
        _site.Client.SendText("MAIL FROM:<>\r\n");

        _site.ExpectCodes("421");
    }

    [Theory]
    [InlineData("EHLO mx\r\nSTARTTLS\r\nMAIL FROM:<>\r\nDATA\r\nNOOP\r\nQUIT\r\n", "500 500 503 503 250 221")]
    [InlineData("RCPT TO:<a\rDATA>\r\nRSET\r\nRCPT TO:<a>\r\n", "451 250 503")]
    [InlineData("a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\n", "500 500 500 500 500 500 500 500 500 500 421")]
    public void Invalid_commands_reach_no_server(string commands, string codes)
    {
        _site.Client.SendText(commands);

        _site.ExpectCodes(codes);
    }

    [Fact]
    public void Overlong_command_ends_the_connection_with_a_temporary_reply()
    {
        _site.Client.SendText(new string('a', LmtpLimits.MaxCommandLength));

        _site.ExpectCodes("421");
        _site.Client.ExpectEof();
    }
}
