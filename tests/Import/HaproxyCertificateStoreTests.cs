using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class HaproxyCertificateStoreTests
{
    [Theory]
    [InlineData("crt-store web\nBASES\nload crt a.crt key private", "@web/a.crt")]
    [InlineData("crt-store web\nBASES\nload crt a.crt key private alias site", "@web/site")]
    [InlineData("global\nBASES\ncrt-store\nload crt a.crt key private alias site", "@/site")]
    [InlineData("global\nBASES\ncrt-store\nload crt a.crt key private", "a.crt")]
    public void Binds_and_servers_load_the_certificate_and_key_of_a_store(string store, string reference)
    {
        using var ca = new TestCa();
        var (issued, keys) = (ca.Issue("a.test"), Directory.CreateDirectory($"{ca.Folder}/keys").FullName);
        File.Move(issued.Certificate, $"{ca.Folder}/a.crt");
        File.Move(issued.Key, $"{keys}/private");

        var import = ImportRun.Of(haproxy: $"""
            {store.Replace("BASES", $"crt-base {ca.Folder}\nkey-base {keys}")}
            listen in
                bind *:443 ssl crt {reference}
                server a 10.0.10.4:443 ssl verify none crt {reference}
            """);

        Assert.NotNull(Assert.Single(import.AssertValid().Frontends).Tls);
        Assert.Equal(2, import.Text.AsSpan().Count($"key = \"{keys}/private\""));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("key /keys/b", "@web/b.crt", "Create /certs/b.crt.key as a link to /keys/b.")]
    [InlineData("", "@web/c.crt", "no crt-store defines")]
    [InlineData("ocsp b.ocsp", "@web/b.crt", "ocsp b.ocsp: not imported")]
    public void Settings_that_cannot_be_imported_are_reported(string options, string reference, string warning)
    {
        var import = ImportRun.Of(haproxy: $"""
            crt-store web
                crt-base /certs
                load crt a.crt key /certs/a.key
                load crt b.crt {options}
            listen in
                bind *:443 ssl crt @web/a.crt crt {reference}
                server a 10.0.10.4:80
            """);

        Assert.Contains(warning, Assert.Single(import.Warnings));
    }

    [Fact]
    public void Key_file_that_is_missing_on_this_machine_is_kept()
    {
        using var ca = new TestCa();
        var import = ImportRun.Of(haproxy: $"""
            crt-store web
                load crt {ca.Issue("a.test").Certificate} key /nowhere/private alias site
            listen in
                bind *:443 ssl crt @web/site
                server a 10.0.10.4:80
            """);

        Assert.Contains(import.Errors, error => error.Path == "ha.frontends.in.tls.key");
        Assert.Empty(import.Warnings);
    }
}
