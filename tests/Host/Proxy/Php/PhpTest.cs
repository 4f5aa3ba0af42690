using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>Runs the proxy with a site a.test and real PHP-FPM. FPM has one process, which an idle connection would block.</summary>
public abstract class PhpTest : SiteProxyTest
{
    private protected const string PrintScript = "<?php echo \"ran $_SERVER[SCRIPT_NAME]|$_SERVER[PATH_INFO]\";";

    private readonly List<Process> _programs = [];

    private protected IPEndPoint Fpm { get; } = TestPorts.NextEndpoint();

    private protected string Root => $"{Files.Folder}/www";

    protected override void CleanUp() => StopPrograms();

    private protected void Write(string text, params string[] names) => Array.ForEach(names, name => Files.Write($"www/{name}", text));

    private protected string Site(string keys = "") => $"\"a.test\" {{ root = \"{Root}\", php = \"{Fpm}\"\n{keys} }}";

    private protected Task StartAsync(string keys = "", string more = "")
    {
        Configure(Site(keys), more);
        return StartFpmAsync();
    }

    private protected Task StartFpmAsync()
    {
        var program = Directory.GetFiles("/usr/sbin", "php-fpm*").FirstOrDefault();
        Assert.SkipWhen(program is null, "needs the Debian package php-fpm");
        var config = Files.Write("fpm.conf", $"""
            [global]
            error_log = /dev/null
            [www]
            listen = {Fpm}
            pm = static
            pm.max_children = 1
            ping.path = /ping
            security.limit_extensions =
            """);
        return LaunchAsync(Fpm, program, "-nFR", "-y", config, "-d", "log_errors=1", "-d", "display_errors=0");
    }

    private protected async Task LaunchAsync(IPEndPoint endpoint, string program, params string[] arguments)
    {
        _programs.Add(Process.Start(program, arguments));
        await Poll.UntilAsync(() => IsListeningAsync(endpoint), $"{program} listens");
    }

    /// <summary>Also waits for the pool's process, which holds the socket and may outlast its master.</summary>
    private protected Task StopFpmAsync()
    {
        StopPrograms();
        return Poll.UntilAsync(async () => !await IsListeningAsync(Fpm), "PHP-FPM has closed its socket");
    }

    private protected void StopPrograms()
    {
        foreach (var program in _programs)
        {
            program.Kill(entireProcessTree: true);
            program.WaitForExit();
            program.Dispose();
        }

        _programs.Clear();
    }

    /// <param name="cases">Each is "TARGET = SUMMARY".</param>
    private protected async Task ExpectAsync(params string[] cases)
    {
        foreach (var expected in cases)
        {
            var target = expected.Split(" = ")[0];
            Assert.Equal(expected, $"{target} = {(await GetAsync($"a.test{target}")).Summary}");
        }
    }

    /// <summary>Waits for a cause and returns its reason. A failure is recorded after the response has been sent.</summary>
    private protected string ReasonOf(string cause)
    {
        string? reason = null;
        Poll.Until(TryFind, Timeout, () => $"no failure has the cause {cause}");
        return reason!;

        bool TryFind() => (reason = Plane.TakeFailures().Select(each => each.Explain()).LastOrDefault(each => each.Cause == cause).Reason)
            is not null;
    }

    private protected Task<string> CurlAsync(string target, params string[] options) =>
        RunAsync("curl", ["-sS", "--noproxy", "*", "--connect-to", $"::{Endpoint}", $"http://a.test{target}", .. options]);

    /// <summary>Returns the output, followed by the errors.</summary>
    private protected async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        var process = Process.Start(start)!;
        _programs.Add(process);
        var texts = Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        return string.Concat(await texts.WaitAsync(Timeout));
    }

    private static async Task<bool> IsListeningAsync(IPEndPoint endpoint)
    {
        using var client = new TcpClient();
        return await Record.ExceptionAsync(() => client.ConnectAsync(endpoint)) is null;
    }
}
