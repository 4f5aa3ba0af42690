namespace HaActors.Import.Tests.Keepalived;

public sealed class ForwardingMethodTests
{
    [Theory]
    [InlineData("dr")]
    [InlineData("FULLNAT")]
    public void Unknown_method_is_reported_and_imported_as_nat(string method)
    {
        var import = Import($"lb_algo rr\nlb_kind {method}");

        Assert.Contains("10.0.10.4:8080", import.Text);
        Assert.Contains("source-client = true", import.Text);
        Assert.Contains(import.Warnings, warning => warning.Contains("unknown method", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("lb_algo lc\npersistence_timeout 50", true)]
    [InlineData("lb_algo rr\npersistence_timeout 50", false)]
    [InlineData("lb_algo lc", false)]
    public void Sticky_sorry_server_is_reported_in_mode_tcp(string settings, bool isReported) => Assert.Equal(
        isReported,
        Import($"{settings}\nsorry_server 10.0.10.5 80").Warnings.Any(text => text.Contains("also stick", StringComparison.Ordinal)));

    private static ImportRun Import(string settings) =>
        ImportRun.Of($"virtual_server 10.0.10.9 80 {{\nprotocol TCP\n{settings}\nreal_server 10.0.10.4 8080 {{\n}}\n}}");
}
