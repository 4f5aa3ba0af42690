using System.Security.Cryptography;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Manual;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using Microsoft.Playwright;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Uses Jupyter Notebook and, under a path, Node-RED in Chromium. Two nodes serve them with the recipe from the manual.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class WebApplicationTests
{
    private const string Name = "tools.example.com", Vip = "10.77.0.101", Server = "10.77.0.21", Password = "secret";
    private const string Jupyter = "/usr/bin/jupyter-notebook";

    // Both applications reconnect automatically, which would hide a lost connection.
    private const string RecordSockets = """
        window.sockets = [];
        window.WebSocket = class extends WebSocket { constructor(...all) { super(...all); sockets.push(this); } };
        """;

    private static readonly string NodeRed = Path.GetFullPath("../applications/node_modules/node-red/red.js", Programs.Folder);

    [Fact]
    public async Task User_logs_in_uploads_and_keeps_each_WebSocket_through_a_reload_and_a_move()
    {
        BrowserSession.Require();
        Assert.SkipUnless(File.Exists(Jupyter) && File.Exists(NodeRed), "needs Jupyter and Node-RED: ./ha test counterparts installs them");
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster, ("client", "10.77.0.1/24"), ("apps", $"{Server}/24"));
        using var ca = new TestCa();
        StartApplications();
        StartNodes(cluster, ca.Issue(Name));
        await using var browser = await BrowserSession.StartAsync(
            "client", new() { BaseURL = $"http://{Name}", IgnoreHTTPSErrors = true },
            $"--host-resolver-rules=MAP {Name} {Vip}", "--no-proxy-server");
        await browser.Page.Context.AddInitScriptAsync(RecordSockets);
        var notebook = browser.Page;
        await OpenNotebookAsync(notebook);
        var editor = await notebook.Context.NewPageAsync();
        await OpenEditorAsync(editor);
        await UseBothAsync(notebook, editor, round: 1);

        File.AppendAllText(cluster.SharedConfig, $"\nha.sites.\"{Name}\" {{ buffer-requests = on, headers.X-Revision = second }}\n");
        Assert.All(cluster.Nodes, node => Assert.Equal(0, node.Pbm("config", "reload").Status));
        Assert.Equal("second", await notebook.EvaluateAsync<string>("fetch('/api').then(reply => reply.headers.get('X-Revision'))"));
        await UseBothAsync(notebook, editor, round: 2);

        Move(cluster, cluster.Nodes.First(node => !HasVip(node)));
        await UseBothAsync(notebook, editor, round: 3);
    }

    private static void StartApplications()
    {
        var home = Directory.CreateDirectory(PathOf("home")).FullName;
        var settings = Write("settings.js", $$"""
            const user = { username: 'ann', permissions: '*' };
            module.exports = {
              flowFile: 'flows.json', telemetry: { enabled: false }, editorTheme: { tours: false, palette: { editable: false } },
              adminAuth: { type: 'credentials', users: async () => user, authenticate: async (_, text) => text == '{{Password}}' && user },
            };
            """);
        Launch("node-red", "node", NodeRed, "--settings", settings, "--userDir", PathOf("flows"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes($"{Password}salt")));
        Launch("jupyter", Jupyter, "--allow-root", "--no-browser", $"--ip={Server}", $"--notebook-dir={home}",
            $"--NotebookApp.password=sha256:salt:{hash}", "--NotebookApp.allow_remote_access=True", "--NotebookApp.trust_xheaders=True");
        Await("running at", () => LogOf("jupyter"));
        Await("now running at", () => LogOf("node-red"));

        void Launch(string name, params string[] command) => Shell.Start(
            Write($"{name}.log", ""), "ip", ["netns", "exec", LabNetwork.NamespaceOf("apps"), "env", $"HOME={home}", .. command]).Dispose();
    }

    private static void StartNodes(LabCluster cluster, IssuedCertificate issued)
    {
        var recipe = HowToPage.All.Single(page => page.Name == "recipes").Blocks("hocon").Single(block => block.Contains(Name));
        cluster.CreateKey();
        cluster.Start($$"""
            ha.cluster.seeds = {{cluster.Seeds}}
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.site-defaults { certificate = "{{issued.Certificate}}", key = "{{issued.Key}}" }
            {{recipe.Replace("10.0.0.21", Server)}}
            """);
        cluster.Await("one cluster", () => LabSite.IsOneCluster([.. cluster.Nodes]));
        cluster.Await("the servers are up", () => cluster.Nodes.All(node => Column(node, "lb", "state") == "up up"));
        cluster.Await("one node has the VIP", () => cluster.Nodes.Count(HasVip) == 1);
    }

    private static void Move(LabCluster cluster, LabNode to)
    {
        var (status, _, error) = to.Pbm("vip", "move", "-vip", "web", "-node", to.Name);
        Assert.True(status == 0, error);
        cluster.Await($"only {to.Name} has the VIP", () => cluster.Nodes.All(node => HasVip(node) == (node == to)));
    }

    private static bool HasVip(LabNode node) => LabSite.InterfaceAddresses(node).Contains(Vip);

    /// <summary>Logs in, uploads a file and a notebook, and opens the notebook.</summary>
    private static async Task OpenNotebookAsync(IPage page)
    {
        await page.FillAsync("#password_input", Password);
        await page.ClickAsync("#login_submit");
        await page.GetByText("The notebook list is empty").WaitForAsync();
        var data = RandomNumberGenerator.GetBytes(3_000_000);
        await UploadAsync("größe 1.bin", data);
        Assert.Equal(data, await File.ReadAllBytesAsync(PathOf("home/größe 1.bin")));
        await UploadAsync("count.ipynb", """
            { "nbformat": 4, "nbformat_minor": 2, "metadata": {}, "cells": [{
              "cell_type": "code", "metadata": {}, "outputs": [], "execution_count": null, "source": "print('round', len(In) - 1)" }] }
            """u8.ToArray());
        await page.GotoAsync("/notebooks/count.ipynb");
        await page.WaitForFunctionAsync("() => window.Jupyter?.notebook?.kernel?.info_reply?.status == 'ok'");

        async Task UploadAsync(string name, byte[] content)
        {
            await page.SetInputFilesAsync("input.fileinput", new FilePayload { Name = name, MimeType = "text/plain", Buffer = content });
            await page.ClickAsync(".upload_button");
            await page.Locator("a.item_link[href]", new() { HasText = name }).WaitForAsync();
        }
    }

    /// <summary>Logs in, imports a file with a flow, and deploys it. The flow's button sends a message to the debug sidebar.</summary>
    private static async Task OpenEditorAsync(IPage page)
    {
        await page.GotoAsync("/flows");
        Assert.StartsWith($"https://{Name}/flows/", page.Url);
        await page.FillAsync("#node-dialog-login-username", "ann");
        await page.FillAsync("#node-dialog-login-password", Password);
        await page.ClickAsync("#node-dialog-login-submit");
        await page.WaitForSelectorAsync("#red-ui-workspace-tabs li");
        await page.ClickAsync("#red-ui-header-button-sidemenu");
        await page.ClickAsync("#menu-item-import");
        var note = RandomNumberGenerator.GetHexString(50_000);
        await page.SetInputFilesAsync("#red-ui-clipboard-dialog-import-file-upload", Write("upload.json", $$"""
            [{ "id": "t", "type": "tab", "label": "Uploaded" },
             { "id": "a", "z": "t", "type": "inject", "x": 200, "y": 99, "payload": "ping", "payloadType": "str", "repeat": "",
               "props": [{ "p": "payload" }], "wires": [["b"]] },
             { "id": "b", "z": "t", "type": "debug", "x": 400, "y": 99, "active": true, "tosidebar": true, "complete": "payload",
               "wires": [], "info": "{{note}}" }]
            """));
        await page.ClickAsync("#red-ui-clipboard-dialog-ok:not(.ui-state-disabled)");
        await page.ClickAsync("#red-ui-header-button-deploy:not(.disabled)");
        await page.WaitForSelectorAsync("#red-ui-header-button-deploy.disabled");
        var stored = PathOf("flows/flows.json");
        Poll.Until(() => File.Exists(stored) && File.ReadAllText(stored).Contains(note), TimeSpan.FromMinutes(2), "it is saved");
        await page.EvaluateAsync("() => { RED.workspaces.show('t'); RED.sidebar.show('debug'); }");
    }

    /// <summary>Causes output that each application can deliver only through its WebSocket.</summary>
    private static async Task UseBothAsync(IPage notebook, IPage editor, int round)
    {
        await notebook.Locator(".input_area").First.ClickAsync();
        await notebook.Keyboard.PressAsync("Control+Enter");
        await notebook.Locator(".output_stdout", new() { HasText = $"round {round}" }).WaitForAsync();
        await editor.ClickAsync("#a .red-ui-flow-node-button-button");
        await editor.Locator(".red-ui-debug-msg", new() { HasText = "ping" }).Nth(round - 1).WaitForAsync();
        foreach (var page in new[] { notebook, editor })
            Assert.True(Assert.Single(await page.EvaluateAsync<bool[]>("sockets.map(each => each.readyState == WebSocket.OPEN)")));
    }
}
