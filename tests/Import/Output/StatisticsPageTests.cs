using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Output;

public sealed class StatisticsPageTests
{
    private const string Section = "listen stats\nmode http\nstats uri /\nstats auth ops:secret\n";

    [Fact]
    public void Page_with_a_login_and_open_metrics_needs_no_frontend()
    {
        var import = ImportRun.Of(haproxy: $"{Section}bind *:7000\nhttp-request use-service prometheus-exporter if {{ path /metrics }}");

        Assert.Empty(import.AssertValid().Backends);
        Assert.True(import.Settings!.Admin.Http is { HasPublicMetrics: true, Viewers: ["ops:secret"] });
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("strict-sni", 1)]
    [InlineData("ssl-min-ver TLSv1.3", 1)]
    [InlineData("verify required ca-file CA", 1)]
    public void Page_with_tls_keeps_a_frontend_only_if_its_bind_restricts_clients(string options, int frontends)
    {
        using var ca = new TestCa();
        var issued = ca.Issue("a");
        File.AppendAllText(issued.Certificate, "\n" + File.ReadAllText(issued.Key));

        var import = ImportRun.Of(haproxy: $"{Section}bind *:7000 ssl crt {issued.Certificate} {options.Replace("CA", ca.CaFile)}");

        Assert.Equal(frontends, import.AssertValid().Frontends.Length);
        Assert.Equal(frontends == 0, import.Settings!.Admin.Http is { Certificate: not null, HasPublicMetrics: false });
    }
}
