using HaActors.Lab.Network;
using HaActors.Lab.Tests.Platforms;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Http3;

/// <summary>Callers that start a PHP job and do not wait for it.</summary>
[Trait("Tier", "Release")]
public sealed class Http3PhpTests(ITestOutputHelper log)
{
    private const int Jobs = 40;
    private const string NoSessions = """haactors_frontend_sessions{frontend="sites-https",node="a"} 0""";

    [Fact]
    public void Only_a_complete_request_runs_after_its_caller_has_closed_the_connection()
    {
        var python = Path.Combine(Platform.Artifacts, "aioquic", "bin", "python");
        Assert.SkipUnless(File.Exists(python), "needs aioquic: ./ha test release installs it");
        using var site = new Http3Site(log, "a");
        var folder = Directory.CreateDirectory(PathOf("jobs")).FullName;
        var ran = PathOf("ran");
        File.WriteAllText(ran, "");
        // Each script needs its own lookup, during which the connection closes.
        for (var job = 0; job < Jobs; job++)
            File.WriteAllText($"{folder}/{job}.php", $"<?php file_put_contents('{ran}', \"{job}\\n\", FILE_APPEND);");
        StartFpm();
        site.Start($$"""ha.sites."lab.test".paths."/jobs" { root = "{{folder}}", php = "10.77.0.1:9000" }""");

        var (status, _, error) = Programs.RunIn("c", python, "-B", Http3Site.Script("depart.py"), Http3Site.V4, $"{Jobs}");

        Assert.True(status == 0, error);
        Poll.Until(() => File.ReadAllLines(ran).Length >= Jobs / 2, TimeSpan.FromMinutes(1), "all complete jobs run");
        Poll.Until(() => ReadMetrics().Contains(NoSessions, StringComparison.Ordinal));
        Assert.Equal(Enumerable.Range(0, Jobs).Where(int.IsEvenInteger), File.ReadLines(ran).Select(int.Parse).Order());
        Assert.Contains("haactors_proxy_internal_errors_total 0", ReadMetrics());
    }

    private static string ReadMetrics() => PageReader.Read("a", LabNode.PagesPort, "/metrics")!;

    private static void StartFpm()
    {
        var program = Directory.GetFiles("/usr/sbin", "php-fpm*").FirstOrDefault();
        Assert.SkipWhen(program is null, "needs the Debian package php-fpm");
        File.WriteAllText(PathOf("fpm.conf"), """
            [global]
            error_log = /dev/null
            [www]
            listen = 10.77.0.1:9000
            pm = static
            pm.max_children = 1
            """);
        string[] command = ["netns", "exec", LabNetwork.NamespaceOf("c"), program, "-nFR", "-y", PathOf("fpm.conf")];
        Shell.Start(PathOf("fpm.log"), "ip", command).Dispose();
        Poll.Until(() => Programs.RunIn("c", "ss", "-Hltn", "sport = 9000").Output.Length > 0);
    }
}
