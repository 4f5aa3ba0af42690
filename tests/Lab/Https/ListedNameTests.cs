using System.Text.Json;
using HaActors.Lab.Https;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Https;

/// <summary>A pair with Pebble, whose DNS server the nodes use too.</summary>
public sealed class ListedNameTests
{
    private const string CaAddress = "10.77.0.2", Vip = "10.77.0.101", Secret = "shop-0123456789abcdefghij";

    [Fact]
    [Trait("Tier", "Timed")]
    public void Names_from_a_token_a_file_and_a_URL_get_certificates_on_both_nodes_without_a_reload()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("ca", $"{CaAddress}/24"));
        using var pair = LabCluster.Named(Programs.Folder, "a", "b");
        var (a, b) = (pair.Nodes[0], pair.Nodes[1]);
        var ca = new Pebble("ca", CaAddress, Vip, TimeSpan.FromDays(6), servesDns: true);
        var file = $"{LabNetwork.StateFolder}/customers.txt";
        using var source = new ListServer("ca", CaAddress);
        source.Publish("app.test\n");
        Start(pair, ca, file, source);
        AwaitCertificate("app.test");
        pair.Await("the VIP", () => new HttpsClient("ca", "app.test", ca.RootFile).FetchSerialNumber(Vip) is not null);
        var (orders, series) = (ca.Orders, CountCertificateSeries(a));

        ca.SetAddress("late.test", "192.0.2.1");
        Call(b, "name/add", """{"site":"app.test","name":["shop.test","late.test"]}""");
        TimeLimits.Check(AwaitCertificate("shop.test"), maxMilliseconds: 10_000);
        Assert.Equal("app https://shop.test/", Curl(ca, "http://shop.test/"));
        pair.Await("the lookup", () => Show(a, "late.test").Contains("leads to 192.0.2.1"));
        Assert.Equal(orders + 1, ca.Orders);
        pair.Await("a good status", () => a.Pbm("status", "-check", "yes").Status == 0, () => a.Pbm("status").Output);

        ca.SetAddress("late.test", null);
        File.WriteAllText(file, "file.test\n");
        source.Publish("url.test\n");
        Shell.Run("ip", b.BuildPbmArguments("list", "update"));
        AwaitCertificate("url.test");
        AwaitCertificate("file.test");
        AwaitCertificate("late.test");
        Assert.Equal(series, CountCertificateSeries(a));

        // A node that has missed a removal, and a new worker.
        b.Kill();
        Call(a, "name/remove", """{"site":"app.test","name":"file.test"}""");
        Assert.Null(new HttpsClient("ca", "file.test", ca.RootFile).FetchSerialNumber(a.Address));
        LabNative.Signal(a.WorkerIds[0], LabNative.SigKill);
        b.Start(ca.ResolverWrapper);
        b.AwaitReady();
        AwaitCertificate("shop.test");
        pair.Await("the removal", () => new HttpsClient("ca", "file.test", ca.RootFile).FetchSerialNumber(b.Address) is null);
        Assert.Equal(orders + 4, ca.Orders);

        TimeSpan AwaitCertificate(string name) => pair.Await(
            $"the certificate of {name}",
            () => pair.Nodes.All(node => new HttpsClient("ca", name, ca.RootFile).FetchSerialNumber(node.Address) is not null));
    }

    private static void Start(LabCluster pair, Pebble ca, string file, ListServer source)
    {
        pair.CreateKey();
        File.WriteAllText(file, "# None yet.\n");
        pair.Configure($$"""
            {{LabCluster.SlowTimers}}
            {{ca.Config}}
            ha.cluster { key = "{{LabCluster.KeyFile}}", seeds = {{pair.Seeds}} }
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.admin.http.tokens.shop { secret = {{Secret}}, level = deploy, sites = [app.test] }
            ha.frontends.sites-https.tls.strict-sni = on
            ha.sites."app.test" { respond = "app", listed-names = ["{{file}}", "{{source.Url}}"] }
            ha.list-defaults.ca-file = "{{source.CaFile}}"
            """);
        foreach (var node in pair.Nodes)
        {
            node.Environment.Add($"no_proxy={CaAddress}");
            node.UseStateFolder();
            node.Start(ca.ResolverWrapper);
        }

        Array.ForEach(pair.Nodes, node => node.AwaitReady());
    }

    private static string Show(LabNode node, string name) =>
        JsonDocument.Parse(Call(node, $"name?name={name}")).RootElement[0].GetProperty("reason").GetString()!;

    private static string Call(LabNode node, string path, string? body = null)
    {
        var (status, output, error) = Programs.RunIn(node.Name,
        [
            "curl", "-sS", "--fail-with-body", "--noproxy", "*", "-H", $"Authorization: Bearer {Secret}",
            .. body is null ? [] : new[] { "-d", body }, $"http://127.0.0.1:{LabNode.PagesPort}/v1/{path}",
        ]);
        Assert.True(status == 0, output + error);
        return output;
    }

    private static int CountCertificateSeries(LabNode node) =>
        PageReader.Read(node.Name, LabNode.PagesPort, "/metrics", null)!.Split('\n').Count(line => line.Contains("haactors_cert"));

    private static string Curl(Pebble ca, string url) => string.Join(' ', Programs.RunIn("ca",
        "curl", "-sL", "--max-time", "30", "--noproxy", "*", "--connect-to", $"::{Vip}:", "--cacert", ca.RootFile,
        "-w", " %{url_effective}", url).Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
}
