using System.Net;
using System.Net.Sockets;
using System.Reflection;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using NJsonSchema.CodeGeneration.CSharp;
using NSwag;
using NSwag.CodeGeneration.CSharp;

namespace HaActors.Lab.Tests.Api;

/// <summary>Generates a client from a running node's OpenAPI description with NSwag, compiles it, and operates a cluster with it.</summary>
public sealed class GeneratedClientTests
{
    private const string Secret = "0123456789abcdef0123456789abcdef";

    private const string Operator = """
        using System.Linq;
        using Xunit;

        public static class Operator
        {
            public static async System.Threading.Tasks.Task RunAsync(System.Net.Http.HttpClient http, string configuration)
            {
                var api = new Generated.Client(http);
                foreach (var isFirst in new[] { true, false })
                {
                    Assert.Equal(isFirst, (await api.NodeDrainAsync(new() { Node = "h2" })).Changed);
                    var added = await api.LbAddServerAsync(new() { Backend = "app", Server = "extra", Address = "10.77.0.11:8081" });
                    Assert.Equal(isFirst, added.Changed);
                    Assert.Equal(isFirst, (await api.ConfigApplyAsync(body: new() { Content = configuration, Watch = false })).Changed);
                }

                Assert.False((await api.VipReleaseAsync(new() { Vip = "v1" })).Changed);
                Assert.False((await api.BanRemoveAsync(new() { Network = "192.0.2.1" })).Changed);
                Assert.Equal("token ci from 127.0.0.1", (await api.ConfigHistoryAsync()).Single().By);
                Assert.Contains(await api.EventsTailAsync(about: "h2"), row => row.Text.EndsWith("by token ci from 127.0.0.1"));
                Assert.Equal("v1", (await api.VipShowAsync()).Single().Name);
                Assert.NotEmpty(await api.NodeShowAsync());
                var refused = await Assert.ThrowsAsync<Generated.ApiException<Generated.ProblemResponse>>(
                    () => api.VipReleaseAsync(new() { Vip = "v9" }));
                Assert.Equal(422, refused.Result.Status);
            }
        }
        """;

    [Fact]
    public void Generated_client_drains_a_node_adds_a_server_and_applies_a_configuration()
    {
        // A rollout watches each node for as long as its checks may take, and cannot change the timers of the cluster.
        using var site = new SiteUnderTest(nodes: 2, addresses: 1, slowTimers: false);
        var nodes = site.Nodes("h1", "h2");
        var configuration = File.ReadAllText(Path.Combine(LabNetwork.StateFolder, "cluster.conf"))
            + "ha.backends.app.servers.applied.address = \"10.77.0.11:8082\"";
        LabSite.AppendSharedConfig($$"""
            ha.admin { apply.enabled = on, http.tokens.ci { secret = "{{Secret}}", level = admin } }
            ha.admin.http.hosts = ["lb.test"]
            ha.cluster.acceptable-pause = 30s
            """);
        site.Lab.Configure($"ha.admin.http.bind = \"*:{LabNode.PagesPort}\"");
        nodes.ForEach(node => node.UseStateFolder());
        nodes.ForEach(node => node.Start());
        site.Await("one cluster", () => LabSite.IsOneCluster(nodes) && site.Lab.ReadHolders().Count == 1);

        Operate(configuration);

        site.Await("h2 is drained and has both servers", () =>
            nodes[1].ShowTable("node").Any(row => row["name"] == "h2" && bool.Parse(row["drained"]))
            && site.Lab.VipsOn(nodes[1]).Count == 0
            && nodes[1].ShowTable("lb").Count(row => row["server"] is "extra" or "applied" && row["state"] == "up") == 2);
    }

    private static void Operate(string configuration) => Task.Run(async () =>
    {
        using var local = ClientOn("h1", "127.0.0.1");
        var run = await CompileAsync(await local.GetStringAsync("/v1/openapi.json"));
        await run(local, configuration);

        using var remote = ClientOn(LabSite.Client, "10.77.0.11");
        using var withoutTls = await remote.PostAsync("/v1/config/rollback", null);
        Assert.Equal(HttpStatusCode.Forbidden, withoutTls.StatusCode);
    }).GetAwaiter().GetResult();

    private static async Task<Func<HttpClient, string, Task>> CompileAsync(string description)
    {
        var settings = new CSharpClientGeneratorSettings
        {
            UseBaseUrl = false,
            GenerateOptionalParameters = true,
            CSharpGeneratorSettings = { Namespace = "Generated", JsonLibrary = CSharpJsonLibrary.NewtonsoftJson },
        };
        var client = new CSharpClientGenerator(await OpenApiDocument.FromJsonAsync(description), settings).GenerateFile();
        var libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(':')
            .Where(path => Path.GetFileName(path).Split('.')[0] is "System" or "netstandard" or "Newtonsoft" or "xunit");
        using var image = new MemoryStream();
        var compiled = CSharpCompilation.Create(
            "Generated",
            [CSharpSyntaxTree.ParseText(client), CSharpSyntaxTree.ParseText(Operator)],
            libraries.Select(path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, concurrentBuild: false)).Emit(image);
        Assert.True(compiled.Success, string.Join('\n', compiled.Diagnostics.Where(each => each.Severity == DiagnosticSeverity.Error)));
        return Assembly.Load(image.ToArray()).GetType("Operator")!.GetMethod("RunAsync")!.CreateDelegate<Func<HttpClient, string, Task>>();
    }

    private static HttpClient ClientOn(string host, string address)
    {
        // The context carries the name of this test's lab.
        var lab = ExecutionContext.Capture()!;
        return new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(ConnectAsync()) })
        {
            BaseAddress = new Uri($"http://{address}:{LabNode.PagesPort}"),
            DefaultRequestHeaders = { Authorization = new("Bearer", Secret) },
        };

        async Task<Stream> ConnectAsync()
        {
            Socket socket = null!;
            ExecutionContext.Run(
                lab, _ => NamespaceThread.Start(host, () => socket = new Socket(SocketType.Stream, ProtocolType.Tcp)).Join(), null);
            await socket.ConnectAsync(IPAddress.Parse(address), LabNode.PagesPort);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }
}
