using System.Diagnostics;
using System.Text.Json;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Manual;

namespace HaActors.Lab.Tests.Api;

/// <summary>Follows the guide to canaries on two nodes, with Django on two servers and a client that reads and writes.</summary>
[StartsFirst]
public sealed class CanaryGuideTests : IDisposable
{
    private const string Vip = "10.0.0.100", Canary = "10.0.0.22:8080";

    // The file with the server's address as its name has the version. The version "bad" fails every write.
    private const string Application = """
        import pathlib, sys
        from django.conf import settings
        from django.core.servers.basehttp import run
        from django.core.wsgi import get_wsgi_application
        from django.http import HttpResponse
        from django.urls import path
        settings.configure(ROOT_URLCONF="__main__", SECRET_KEY="x", ALLOWED_HOSTS=["*"], LOGGING_CONFIG=None)
        def orders(request):
            version = pathlib.Path(sys.argv[0]).with_name(sys.argv[1]).read_text()
            if request.method == "POST" and version == "bad":
                raise RuntimeError("the migration is missing")
            return HttpResponse(version)
        urlpatterns = [path("", orders), path("orders", orders)]
        run(sys.argv[1], 8080, get_wsgi_application(), threading=True)
        """;

    private const string Visitors = $$"""
        import http.client, itertools, time
        link = http.client.HTTPConnection("{{Vip}}", timeout=5)
        for i in itertools.count():
            try:
                link.request("GET" if i % 5 else "POST", "/orders", headers={"Host": "shop.example.com"})
                link.getresponse().read()
            except (OSError, http.client.HTTPException):
                link.close()
            time.sleep(0.01)
        """;

    private readonly HowToPage _guide = HowToPage.All.Single(page => page.Name == "deploy-with-a-canary");
    private readonly List<Process> _processes = [];
    private readonly IDisposable _lab;
    private readonly LabCluster _cluster;
    private readonly ITestOutputHelper _output;

    public CanaryGuideTests(ITestOutputHelper output)
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists("/usr/lib/python3/dist-packages/django"), "needs the Debian package python3-django");
        _output = output;
        _lab = LabFixture.CreateLab();
        _cluster = new(new LabNode("h1", "10.0.0.11", Programs.Folder), new LabNode("h2", "10.0.0.12", Programs.Folder));
    }

    private static string Folder => LabNetwork.StateFolder;

    [Fact]
    public void Guide_rejects_a_bad_version_and_deploys_a_good_one_through_a_VIP_move_and_killed_commands()
    {
        StartSite();
        var (job, command) = (WithLabPort(_guide.Blocks("sh").First()), _guide.Blocks("sh").Last());
        Assert.Equal(0, Run("h1", $"haactors server drain {Canary}").Status);
        Assert.Equal(8, Run("h1", $"haactors server canary {Canary} --step-time 1s --timeout 1s").Status);
        Start("client", "/usr/bin/python3", Write("visitors.py", Visitors));

        Write("next", "bad");
        var rejected = Run("h1", job);
        Assert.Matches(""" "verdict":"failed".*"site":"shop.example.com","worstPath":"POST /orders" """.Trim(), rejected.Output);
        Assert.NotEqual(0, rejected.Status);
        var printed = Run("h2", command);
        Assert.Equal(7, printed.Status);
        Assert.Contains("Worst path: POST /orders", printed.Output);
        ExpectDrained();

        Write("10.0.0.22", "good");
        var killed = StartCanary("h2");
        killed.Kill();
        _cluster.Await("the killed command's canary is drained", () => ReadAdminState() == "drain");
        ExpectDrained();

        Write("next", "good");
        var deployment = Task.Run(() => Run("h1", job));
        _cluster.Await("the job's canary has begun", () => deployment.IsCompleted || ReadAdminState() == "ready");
        Move(ReadOwner() == "h1" ? "h2" : "h1");
        var (status, output) = deployment.GetAwaiter().GetResult();
        Assert.True(status == 0 && output.Contains("\"verdict\":\"passed\""), output);
        Assert.Equal("ready", ReadAdminState());
        Assert.Contains("has passed, and is in full service, by token shop", Run("h2", "haactors events tail -o json").Output);

        Move("h1");
        Assert.Equal(0, Run("h1", $"haactors server drain {Canary}").Status);
        StartCanary("h2");
        _cluster.GetNode("h2").Kill();
        _cluster.Await("the lease has expired", () => ReadAdminState() == "drain");
        ExpectDrained();
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _lab.Dispose();
        _processes.ForEach(process => process.Dispose());
    }

    private static string WithLabPort(string block) => block.Replace(":8404", $":{LabNode.PagesPort}", StringComparison.Ordinal);

    private static string Write(string name, string text)
    {
        var path = Path.Combine(Folder, name);
        File.WriteAllText($"{path}.new", text);
        File.Move($"{path}.new", path, overwrite: true);
        return path;
    }

    private void StartSite()
    {
        _cluster.CreateNetwork(24, ("client", "10.0.0.1/24"), ("s1", "10.0.0.21/24"), ("s2", "10.0.0.22/24"));
        _cluster.CreateKey();
        var application = Write("shop.py", Application);
        Shell.Run("chmod", "+x", Write("deploy", "#!/bin/sh\ncp next new && mv new \"$1\"\n"));
        foreach (var (host, address) in new[] { ("s1", "10.0.0.21"), ("s2", "10.0.0.22") })
        {
            Write(address, "old");
            Start(host, "/usr/bin/python3", application, address);
        }

        _cluster.Start(
            $$"""
            ha.cluster { name = lab, seeds = {{_cluster.Seeds}} }
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.site-defaults { https = off, sticky = on }
            {{_guide.Configuration}}
            """,
            _ => WithLabPort(_guide.Blocks("hocon").Last()));
        _cluster.Await("the site is served", () => Visit("") == "old");
    }

    /// <summary>Returns once the canary has a sticky client, whose cookie is then in the jar.</summary>
    private Process StartCanary(string node)
    {
        var program = Path.Combine(Programs.Folder, "haactors");
        var process = Start(node, program, "server", "canary", Canary, "--steps", "50", "--step-time", "10m");
        _cluster.Await("the canary has a client", () => Visit("-c jar") == "good" && Visit("-b jar") == "good");
        return process;
    }

    private void ExpectDrained()
    {
        Assert.Equal("drain", ReadAdminState());
        _cluster.Await("the sticky client has left", () => Visit("-b jar") == "old");
        Assert.DoesNotMatch("good|bad", Visit($"-w ' ' 'http://{Vip}/orders?[1-40]'"));
    }

    private void Move(string node)
    {
        Assert.Equal(0, Run("h1", $"haactors vip move web {node}").Status);
        _cluster.Await($"{node} has the VIP", () => ReadOwner() == node);
    }

    private string ReadOwner() => _cluster.Nodes[0].ShowTable("vip")[0]["owner"];

    private string? ReadAdminState() =>
        JsonElement.Parse(Run("h1", "curl -s --oauth2-bearer $TOKEN http://127.0.0.1:9000/v1/lb", isLogged: false).Output).EnumerateArray()
            .Single(row => row.GetProperty("address").GetString() == Canary).GetProperty("admin").GetString();

    private string Visit(string options) =>
        Run("client", $"curl -s -m 5 -H 'Host: shop.example.com' {options} http://{Vip}/orders", isLogged: false).Output;

    private Process Start(string host, params string[] command)
    {
        _processes.Add(Shell.Start(Path.Combine(Folder, $"{host}.out"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]));
        return _processes[^1];
    }

    private (int Status, string Output) Run(string host, string script, bool isLogged = true)
    {
        var setUp = $"cd {Folder}; PATH={Programs.Folder}:$PATH; TOKEN=replace-this-with-your-own-secret";
        var (status, output, error) = Shell.TryWithin(
            TimeSpan.FromMinutes(10), "ip", "netns", "exec", LabNetwork.NamespaceOf(host), "sh", "-c", $"{setUp}\n{script}");
        if (isLogged)
            _output.WriteLine($"{host}$ {script.Trim()}\n{output}{error}exit status {status}");
        return (status, output + error);
    }
}
