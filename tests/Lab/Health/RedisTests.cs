using System.Globalization;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using static HaActors.Lab.Tests.Health.RealService;

namespace HaActors.Lab.Tests.Health;

/// <summary>redis and send-expect checks against Redis.</summary>
public sealed class RedisTests
{
    private readonly int _port = FreePort();
    private readonly int _tls = FreePort();

    [Fact]
    public async Task Redis_check_follows_the_server_state()
    {
        using var redis = Prepare("/usr/bin/redis-server", "redis-server");
        redis.Start(
            [_port, _tls], "/usr/bin/redis-server", "--port", _port.ToString(CultureInfo.InvariantCulture), "--bind", "127.0.0.1",
            "--requirepass", "secret", "--save", "", "--dir", redis.Folder,
            "--tls-port", _tls.ToString(CultureInfo.InvariantCulture), "--tls-auth-clients", "no",
            "--tls-cert-file", redis.CertificateFile, "--tls-key-file", redis.KeyFile, "--tls-ca-cert-file", redis.CertificateFile);

        await ExpectAsync(ProbeCode.L7STS, _port, new RedisProbeSettings(null, null, null));
        await ExpectAsync(ProbeCode.L7STS, _port, new RedisProbeSettings(null, "wrong", null));
        await ExpectAsync(ProbeCode.L7OK, _port, new RedisProbeSettings("default", "secret", null));
        await ExpectAsync(
            ProbeCode.L7OK,
            _port,
            new ScriptProbeSettings([Send("AUTH secret\r\nPING\r\n"), Expect("+OK\r\n"), Expect("+PONG\r\n")], null));
        await ExpectAsync(
            ProbeCode.L7TOUT, _port, new ScriptProbeSettings([Send("PING\r\n"), Expect("+PONG\r\n")], null), timeoutMilliseconds: 1000);
        var primary = new RedisProbeSettings(null, "secret", null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };
        await ExpectAsync(ProbeCode.L7OK, _port, primary);
        var demote = Send($"AUTH secret\r\nREPLICAOF 127.0.0.1 {_port}\r\n");
        await ExpectAsync(ProbeCode.L7OK, _port, new ScriptProbeSettings([demote, Expect("+OK\r\n+OK")], null));
        await ExpectAsync(ProbeCode.L7ROLE, _port, primary);
        await ExpectAsync(ProbeCode.L7STS, _port, primary with { Role = new RoleSettings(DatabaseRole.Replica, TimeSpan.FromMinutes(1)) });
        var promote = Send("AUTH secret\r\nREPLICAOF NO ONE\r\n");
        await ExpectAsync(ProbeCode.L7OK, _port, new ScriptProbeSettings([promote, Expect("+OK\r\n+OK")], null));
        await ExpectAsync(ProbeCode.L6RSP, _tls, new RedisProbeSettings(null, "secret", redis.Tls with { CaFile = null }));
        await redis.AssertStateTransitionsAsync(
            (_port, new RedisProbeSettings(null, "secret", null), ProbeCode.L7OK, ProbeCode.L7TOUT),
            (_tls, new RedisProbeSettings(null, "secret", redis.Tls), ProbeCode.L7OK, ProbeCode.L6TOUT));
    }

    [Fact]
    public async Task Check_of_a_hung_server_with_a_full_accept_queue_fails_with_L4TOUT()
    {
        using var redis = Prepare("/usr/bin/redis-server", "redis-server");
        redis.Start(
            [_port], "/usr/bin/redis-server", "--port", _port.ToString(CultureInfo.InvariantCulture), "--bind", "127.0.0.1",
            "--save", "", "--dir", redis.Folder, "--tcp-backlog", "1");
        // A reply proves that Redis has accepted all earlier connections, so its accept queue is empty when it stops.
        await WaitUntilUpAsync(_port, new RedisProbeSettings(null, null, null));
        redis.Hang();
        var waiting = Enumerable.Range(0, 4).Select(_ => new TcpClient()).ToArray();
        // The kernel queues backlog + 1 connections and drops further SYNs.
        foreach (var client in waiting[..2])
            await client.ConnectAsync(IPAddress.Loopback, _port);
        _ = Array.ConvertAll(waiting[2..], client => client.ConnectAsync(IPAddress.Loopback, _port));

        await ExpectAsync(ProbeCode.L4TOUT, _port, new TcpProbeSettings(), timeoutMilliseconds: 1000);

        Array.ForEach(waiting, client => client.Dispose());
        redis.Continue();
        await WaitUntilUpAsync(_port, new RedisProbeSettings(null, null, null));
        await ExpectAsync(ProbeCode.L7OK, _port, new RedisProbeSettings(null, null, null));
    }

    private static SendStep Send(string text) => new([.. System.Text.Encoding.ASCII.GetBytes(text)]);

    private static ExpectStep Expect(string text) => new([.. System.Text.Encoding.ASCII.GetBytes(text)], text.Trim());
}
