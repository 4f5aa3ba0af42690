using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Login;
using HaActors.Proxy.Tests.Core;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Login.LoginSite;

namespace HaActors.Proxy.Tests.Login;

/// <summary>The login phase between real sockets.</summary>
public sealed class LoginSessionTests
{
    [Fact]
    public void Bytes_behind_the_login_and_its_reply_are_relayed_in_order()
    {
        using var site = new LoginSite();
        using var client = site.Connect();
        var rest = string.Concat(Enumerable.Range(0, 3000).Select(i => $"b{i} NOOP\r\n"));
        client.SendText($"a LOGIN {Bob} secret\r\n{rest}");
        client.Shutdown(SocketShutdown.Send);
        using var server = site.AcceptLogin(1, "a", Bob);
        Assert.Equal(0, server.Available);

        server.SendText($"* CAPABILITY X\r\na OK in\r\n{rest}");

        Assert.Equal(rest, server.ReceiveToEnd());
        server.Shutdown(SocketShutdown.Send);
        Assert.Equal($"* CAPABILITY X\r\na OK in\r\n{rest}", client.ReceiveToEnd());
        Assert.Matches($" app/s2 .* -- .* \"{Bob}\"$", site.Proxy.NextLogLine());
    }

    [Fact]
    public void Login_after_a_refusal_is_routed_anew_and_only_an_accepted_name_is_shown()
    {
        using var site = new LoginSite();
        using var client = site.Connect();
        client.SendText($"a LOGIN {Alice} secret\r\nb LOGIN {Bob} secret\r\n");
        using var first = site.AcceptLogin(0, "a", Alice);
        Assert.Null(ListSession(site).User);

        first.SendText("a NO [AUTHENTICATIONFAILED] no\r\n* OK for nobody\r\n");
        using var second = site.AcceptLogin(1, "b", Bob);
        second.SendText("b OK in\r\n");

        client.Expect("a NO [AUTHENTICATIONFAILED] no\r\nb OK in\r\n");
        first.ExpectEof();
        Assert.Equal(("s2", Bob), (ListSession(site).Server, ListSession(site).User));
    }

    [Fact]
    public void Commands_from_before_STARTTLS_are_discarded_and_the_header_reports_TLS()
    {
        var login = new LoginSettings(LoginProtocol.Pop3) { UsesStartTls = true };
        using var site = new LoginSite(login, hasTls: true, change: server => server with { SendProxy = ProxyHeader.Version2Tls });
        using var socket = site.Connect();
        socket.SendText($"STLS\r\nUSER {Bob}\r\n");
        socket.Expect("+OK Begin TLS negotiation now.\r\n");
        using var client = socket.StartTls(site.Authority);

        client.SendText($"PASS secret\r\nUSER {Alice}\r\nPASS secret\r\nSTAT\r\n");

        client.Expect("-ERR The name or password is missing, malformed or too long.\r\n+OK Send the password.\r\n");
        using var server = ProxyFixture.Accept(site.Servers[0]);
        Assert.Contains("TLSv1.", Encoding.Latin1.GetString(server.ReceiveExactly(server.ReceiveExactly(16)[15])));
        foreach (var command in new[] { $"USER {Alice}", "PASS secret", "STAT" })
        {
            server.SendText("+OK\r\n");
            server.Expect($"{command}\r\n");
        }

        client.Expect("+OK\r\n");
    }

    [Fact]
    public void Implicit_TLS_greets_after_the_handshake()
    {
        using var site = new LoginSite(new LoginSettings(LoginProtocol.Imap), hasTls: true);
        using var client = site.Proxy.ConnectTls(site.Authority);

        client.Expect("* OK [CAPABILITY IMAP4rev1 SASL-IR ID ENABLE IDLE LITERAL+ AUTH=PLAIN AUTH=LOGIN] Ready.\r\n");
        client.SendText($"a LOGIN {Alice} secret\r\n");
        using var server = site.AcceptLogin(0, "a", Alice);
        server.SendText("a OK in\r\n");
        client.Expect("a OK in\r\n");
    }

    [Theory]
    [InlineData(null, "SC")]
    [InlineData("", "SR")]
    [InlineData("* BYE full\r\n", "PR")]
    [InlineData("* OK ready\r\n* BYE internal error\r\n", "SR")]
    public void Failure_of_the_server_gets_the_temporary_reply_and_no_other_server(string? output, string code)
    {
        using var site = new LoginSite();
        if (output is null)
            site.Servers[0].Dispose();
        using var client = site.Connect();

        client.SendText($"a LOGIN {Alice} secret\r\n");
        using var server = output is null ? null : ProxyFixture.Accept(site.Servers[0]);
        server?.SendText(output!);
        server?.Shutdown(SocketShutdown.Send);

        client.Expect($"a {Unavailable}");
        client.SendText("b LOGOUT\r\n");
        Assert.EndsWith("b OK Completed.\r\n", client.ReceiveToEnd());
        Assert.Matches($" app/s1 .* {code} .* \"\"$", site.Proxy.NextLogLine());
        Assert.False(site.Servers[1].Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Delayed_reply_blames_no_server_and_silence_ends_at_the_bound()
    {
        using var site = new LoginSite();
        var clock = new LoopClock(site.Proxy);
        using var client = site.Connect();
        client.SendText($"a LOGIN {Alice} secret\r\nb LOGIN {Alice} secret\r\n");
        using var slow = site.AcceptLogin(0, "a", Alice);
        clock.Advance(LoginLimits.ServerMilliseconds - 1000);
        slow.SendText("a NO wrong\r\n");
        client.Expect("a NO wrong\r\n");

        using var silent = site.AcceptLogin(0, "b", Alice);
        clock.Advance(LoginLimits.ServerMilliseconds + 1000);

        client.Expect($"b {Unavailable}");
        Assert.Equal(0, site.Proxy.Server("s1").ErrorsInARow);
    }

    [Fact]
    public void Commands_do_not_extend_the_time_for_the_login()
    {
        using var site = new LoginSite();
        var clock = new LoopClock(site.Proxy);
        using var client = site.Connect();
        clock.Advance(LoginLimits.ClientMilliseconds - 1000);
        client.SendText("a NOOP\r\n");
        client.Expect("a OK Completed.\r\n");

        clock.Advance(2000);

        Assert.Equal("* BYE Timeout before the login.\r\n", client.ReceiveToEnd());
    }

    [Fact]
    public void Login_waits_for_the_placement_within_a_bound()
    {
        using var site = new LoginSite(isPlaced: false);
        var clock = new LoopClock(site.Proxy);
        using var client = site.Connect();
        client.SendText($"a LOGIN {Alice} secret\r\nb LOGIN {Alice} secret\r\n");
        ProxyFixture.WaitUntil(() => ListSession(site).Phase == SessionPhase.Queue, "the login waits");
        clock.Advance(UserRouter.MaxWaitMilliseconds + 1000);
        client.Expect($"a {Unavailable}");

        site.Proxy.Plane.SetPlacement(PlacementOrder.Settled(LoginSite.Rules));
        clock.Advance(2 * UserRouter.RetryMilliseconds);

        site.AcceptLogin(0, "b", Alice).Dispose();
    }

    [Fact]
    public void Move_of_a_user_closes_its_sessions_and_replies_to_its_login_in_progress()
    {
        using var site = new LoginSite();
        using var greeted = site.Connect();
        using var inProgress = site.Connect();
        using var accepted = site.Connect();
        inProgress.SendText($"a LOGIN {Alice} secret\r\n");
        using var first = site.AcceptLogin(0, "a", Alice);
        accepted.SendText($"a LOGIN {Alice} secret\r\n");
        using var second = site.AcceptLogin(0, "a", Alice);
        second.SendText("a OK in\r\n");
        accepted.Expect("a OK in\r\n");

        Assert.Equal(2, site.Proxy.Plane.SetPlacement(PlacementOrder.Settled(MailboxRules.Shared("127.0.0.2"))));

        Assert.Equal($"a {Unavailable}", inProgress.ReceiveToEnd());
        accepted.ExpectReset();
        // The kernel repeats a FIN for a server without a link, but not a reset.
        second.ExpectEof();
        greeted.SendText($"a LOGIN {Alice} secret\r\n");
        site.AcceptLogin(1, "a", Alice).Dispose();
    }

    [Fact]
    public void Client_from_before_a_reload_logs_in_unless_the_frontend_reads_no_login_any_more()
    {
        using var site = new LoginSite();
        using var first = site.Connect();
        using var second = site.Connect();

        site.Proxy.Plane.OpenFrontend(site.Frontend with { MaxConnections = 77 });
        first.SendText($"a LOGIN {Alice} secret\r\n");
        using var server = site.AcceptLogin(0, "a", Alice);
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Login = null });
        second.SendText($"a LOGIN {Alice} secret\r\n");

        Assert.Equal($"a {Unavailable}", second.ReceiveToEnd());
    }

    [Theory]
    [InlineData("")]
    [InlineData("json")]
    public void Name_stays_text_in_the_log_and_the_listing(string format)
    {
        using var site = new LoginSite();
        site.Proxy.Plane.OpenFrontend(site.Frontend with { LogFormat = format });
        var name = FindName("x\" \u001b[2J\\", host: 0);
        using var client = site.Connect();
        client.SendText($"a LOGIN {{{name.Length}+}}\r\n{name} secret\r\n");
        using var server = site.AcceptLogin(0, "a", name.Replace("\\", "\\\\").Replace("\"", "\\\""));
        server.SendText("a OK in\r\n");
        client.Expect("a OK in\r\n");

        Assert.StartsWith("x#22 #1B[2J\\", ListSession(site).User);
        client.Abort();
        var line = site.Proxy.NextLogLine();
        if (format == "json")
            Assert.Equal(name, JsonElement.Parse(line).GetProperty("user").GetString());
        else
            Assert.Matches("""0/0 "x#22 #1B\[2J\\\\\d+"$""", line);
        Assert.DoesNotContain("secret", line);
    }

    [Fact]
    public void Exception_at_any_step_leaks_nothing()
    {
        using var site = new LoginSite();
        var isAccepted = false;
        for (var step = 1; !isAccepted; step++)
        {
            Assert.InRange(step, 1, 50);
            var left = step;
            site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = () => _ = --left == 0 ? throw new InjectedFault() : 0);
            isAccepted = TryLogIn(site);
        }

        site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = null);
        Assert.InRange(site.Proxy.OutcomeCount(SessionOutcome.InternalError), 6, 50);
    }

    private static bool TryLogIn(LoginSite site)
    {
        try
        {
            using var client = site.Connect();
            client.SendText($"a LOGIN {Alice} secret\r\n");
            List<Socket> ready = [client, site.Servers[0]];
            Socket.Select(ready, null, null, ProxyFixture.TestTimeout);
            if (ready.Contains(client))
                return false;
            using var server = site.AcceptLogin(0, "a", Alice);
            server.SendText("a OK in\r\n");
            client.Expect("a OK in\r\n");
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static SessionInfo ListSession(LoginSite site) => Assert.Single(site.Proxy.Plane.ListSessions(new SessionFilter(), max: 9));
}
