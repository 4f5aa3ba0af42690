namespace HaActors.Import.Tests;

public sealed class HaproxySourceNameTests
{
    private const string Label = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.";

    // The name is too long for DNS, so the lookup fails without a query.
    private const string UnresolvableName = Label + Label + Label + Label + Label + "invalid";

    [Theory]
    [InlineData("localhost 192.0.2.9", "src 127.0.0.1 192.0.2.9")]
    [InlineData("localhost/8", "src 127.0.0.0/8")]
    public void Host_name_is_resolved_with_a_warning(string patterns, string acl)
    {
        var import = Import(patterns);

        import.AssertValid();
        Assert.Contains(acl, import.Text);
        Assert.Contains("[needs action] src localhost: the name was resolved to 127.0.0.1.", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData(UnresolvableName + " 192.0.2.9", ".invalid cannot be resolved")]
    [InlineData("-n localhost", "not supported")]
    public void Unresolved_name_closes_the_frontend(string patterns, string reason)
    {
        var import = Import(patterns);

        Assert.Contains(reason, Assert.Single(import.Warnings));
        Assert.Contains("\"reject\"", import.Text);
    }

    private static ImportRun Import(string patterns) =>
        ImportRun.Of(haproxy: $"listen in\nmode http\nbind *:80\nacl a src {patterns}\nhttp-request deny if !a\nserver a 10.0.10.4:80\n");
}
