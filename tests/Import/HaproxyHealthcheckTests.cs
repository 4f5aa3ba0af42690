using System.Text.Json;
using HaActors.Import.Tests.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>Each file with <c>healthcheck</c> sections is compared with one that has the same checks in its backend.</summary>
public sealed class HaproxyHealthcheckTests
{
    private const string Web = "listen web\nmode http\nbind *:80\n";
    private const string Http = "httpchk GET /ready\nhttp-check expect status 204\n", Tcp = "tcp-check\ntcp-check send PING\n";
    private const string Sections = $"healthcheck ready\ntype {Http}healthcheck ping\ntype {Tcp}healthcheck unused\ntype spop-check\n";
    private const string A = "server a 10.0.10.4:80 check", B = "server b 10.0.10.5:80 check";

    [Theory]
    [InlineData($"{A} healthcheck ready\n{B} healthcheck ready", Http, Http)]
    [InlineData($"option smtpchk\ndefault-server healthcheck ping\n{A}\n{B}", Tcp, Tcp)]
    [InlineData($"option httpchk /old\nhttp-check expect string old\n{A} healthcheck ready\n{B} healthcheck ping", Http, Tcp)]
    [InlineData($"option redis-check\n{A}\n{B} healthcheck ready", "redis-check\n", Http)]
    [InlineData($"option redis-check\n{A} healthcheck ping\n{B}", Tcp, "redis-check\n")]
    public void Server_gets_the_check_of_its_section(string lines, string first, string second)
    {
        foreach (var file in new[] { $"{Sections}{Web}{lines}", $"{Web}{lines}\n{Sections}" })
        {
            Assert.Equal([ListProbes($"{Web}option {first}{A}")[0], ListProbes($"{Web}option {second}{B}")[0]], ListProbes(file));
            Assert.Empty(Review(file));
        }
    }

    [Theory]
    [InlineData($"{A} healthcheck missing", "this section is not defined")]
    [InlineData($"{A} healthcheck unused", "type spop-check")]
    [InlineData($"{A} healthcheck ready\n{B} healthcheck odd\nhealthcheck odd\ntype httpchk\nhttp-check unset-var(check.a)", "set-var")]
    public void Check_that_cannot_be_imported_prevents_the_switch(string lines, string cause) =>
        Assert.Contains(Review($"{Sections}{Web}{lines}"), blocker => blocker.Contains(cause, StringComparison.Ordinal));

    private static string[] ListProbes(string file)
    {
        var backend = ImportRun.Of(haproxy: file).AssertValid().Backends.Single();
        var probes = backend.Servers.Select(server => backend.CheckOf(server)!.Probe);
        return [.. probes.Select(probe => JsonSerializer.Serialize(probe, probe.GetType()))];
    }

    private static string[] Review(string text)
    {
        using var files = new TempFiles();
        return ReviewedFile.Of(files.Write("haproxy.cfg", text)).Blockers;
    }
}
