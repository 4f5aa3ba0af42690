using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Import.Tests;

/// <summary>Import of names, UUIDs and TLS details in format strings. The expected values follow HAProxy 2.6.</summary>
public sealed class HaproxyFormatTests
{
    [Theory]
    [InlineData("request", "%f/%ft/%b/%s", "www/www/www/<NOSRV>")]
    [InlineData("request", "%[uuid()]%[uuid(4)]%[uuid,upper]", "%[uuid]%[uuid]%[uuid,upper]")]
    [InlineData("request", "%sslv/%[ssl_fc_cipher]", "%[ssl_fc_protocol]/%[ssl_fc_cipher]")]
    [InlineData("response", "%[ssl_fc_protocol]/%sslc", "%[ssl_fc_protocol]/%[ssl_fc_cipher]")]
    [InlineData("response", "%b/%s/%[be_name]/%[srv_name]", "%[be_name]/%[srv_name]/%[be_name]/%[srv_name]")]
    public void Frontend_format_is_imported(string stage, string format, string expected)
    {
        var import = Import($"http-{stage} set-header X {format}", "");
        Assert.Equal(expected, HeaderValueOf(import.AssertValid().Frontends.Single().Http!));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("request", "%f/%b/%ft", "%[fe_name]/app/%[fe_name]%[ssl_fc,iif(~,)]")]
    [InlineData("response", "%[be_name]/%s", "app/%[srv_name]")]
    public void Backend_format_is_imported(string stage, string format, string expected)
    {
        var import = Import("", $"http-{stage} set-header X {format}");
        Assert.Equal(expected, HeaderValueOf(import.AssertValid().Backends.Single().Http));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("request")]
    [InlineData("response")]
    public void Listen_section_keeps_its_original_backend_name(string stage)
    {
        var import = ImportRun.Of(haproxy: $"listen a.b\nmode http\nbind :80\nhttp-{stage} set-header X %[be_name]\nserver s1 10.0.0.1:80");
        Assert.Equal("a.b", HeaderValueOf(import.AssertValid().Frontends.Single().Http!));
    }

    [Fact]
    public void Copies_of_a_backend_keep_its_original_name()
    {
        var import = Import("", "http-response set-header X %b\nuse-server s1 if { path /a }");
        Assert.Equal(["app", "app"], import.AssertValid().Backends.Select(backend => HeaderValueOf(backend.Http)));
    }

    [Theory]
    [InlineData("http-response set-header X %b", "use-server s1 if { path /a }", "app-s1 instead of app.")]
    [InlineData("http-response set-header X %s", "server s.2 10.0.0.2:80", "s-2 instead of s.2.")]
    [InlineData("", "http-response set-header X %s\nserver-template web 3-4 web.test:80", "web1 instead of web3.")]
    [InlineData("bind :81 accept-proxy", "http-request set-header X %f", "www-proxy instead of www.")]
    [InlineData("http-request set-header X %[be_name]", "", "the value is not supported")]
    [InlineData("http-request set-header X %[uuid(7)]", "", "the value is not supported")]
    [InlineData("", "http-request set-header X %[srv_name]", "the value is not supported")]
    public void Changed_or_unavailable_value_is_reported(string frontend, string backend, string expected)
    {
        var import = Import(frontend, backend);
        import.AssertValid();
        Assert.Single(import.Warnings, warning => warning.Contains(expected, StringComparison.Ordinal));
    }

    private static string HeaderValueOf(HttpRuleSettings http) =>
        http.Rules.Concat(http.ResponseRules).Select(rule => rule.Action).OfType<SetHeaderAction>().Single().Value;

    private static ImportRun Import(string frontend, string backend) => ImportRun.Of(haproxy: $"""
        frontend www
            mode http
            bind :80
            default_backend app
            {frontend}
        backend app
            mode http
            server s1 10.0.0.1:80
            {backend}
        """);
}
