namespace HaActors.Import.Tests;

/// <summary>Conditions whose result is the same for every request.</summary>
public sealed class HaproxyConstantConditionTests
{
    private const string Site = "listen in\nmode http\nbind *:80\nserver a 10.0.10.4:80\nacl mark src_inc_gpc0 gt 0\n"
        + "stick-table type ip size 1k store gpc0";

    [Theory]
    [InlineData("if { src_get_gpc0 gt 0 }", false)]
    [InlineData("if { sc0_get_gpc0 ge 1 }", false)]
    [InlineData("if { src_get_gpc0(in) eq 0 }", true)]
    [InlineData("if { req.hdr(a:80) -m found }", false)]
    [InlineData("unless { hdr(X-Key:) a }", true)]
    public void Guard_is_evaluated_by_the_import(string condition, bool denies)
    {
        var import = ImportRun.Of(haproxy: $"{Site}\nhttp-request deny {condition}");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.StartsWith(denies ? "HTTP/1.1 403" : "in: GET", proxy.SendRequest("/"));
        Assert.Equal(condition.Contains("gpc0"), import.Warnings.Any(warning => warning.Contains("no rule increments")));
    }

    [Theory]
    [InlineData("\nhttp-request deny if { path /a } mark")]
    [InlineData("\nhttp-response sc-inc-gpc0(0)")]
    [InlineData(" peers others")]
    [InlineData("\nhttp-request deny unless { sc0_get_gpc0 eq 0 }")]
    public void Guard_on_a_counter_that_can_vary_closes_the_frontend(string text) => Assert.Contains(
        ImportRun.Of(haproxy: $"{Site}{text}\nhttp-request deny if {{ src_get_gpc0 gt 0 }}").Warnings,
        warning => warning.Contains("The frontend is closed"));
}
