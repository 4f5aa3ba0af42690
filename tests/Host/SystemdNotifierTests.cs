using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Host.Lifecycle;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests;

public sealed class SystemdNotifierTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void States_are_sent_in_the_sd_notify_format(bool isAbstract)
    {
        using var files = new TempFiles();
        var name = files.Write("notify", "");
        File.Delete(name);
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 30_000 };
        systemd.Bind(new UnixDomainSocketEndPoint(isAbstract ? $"\0{name}" : name));
        var manager = new SystemdNotifier(isAbstract ? $"@{name}" : name);

        manager.NotifyReady();
        Assert.Equal("READY=1", Receive());
        manager.NotifyReloading();
        Assert.Equal("RELOADING=1", Receive());
        manager.NotifyStopping(TimeSpan.FromHours(1));
        Assert.Equal("STOPPING=1\nEXTEND_TIMEOUT_USEC=3600000000", Receive());

        string Receive()
        {
            var buffer = new byte[100];
            return Encoding.ASCII.GetString(buffer, 0, systemd.Receive(buffer));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("/there/is/no/such/socket")]
    public void Missing_notify_socket_is_ignored(string name) => new SystemdNotifier(name).NotifyReady();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Full")]
    public void Unit_file_passes_systemd_analyze_verify(bool isStrict)
    {
        const string Analyze = "/usr/bin/systemd-analyze";
        Assert.SkipUnless(File.Exists(Analyze), "systemd-analyze is not installed");
        using var files = new TempFiles();
        var text = File.ReadAllText(Unit()) + (isStrict ? File.ReadAllText(Unit().Replace("haactors.service", "strict.conf")) : "");
        var unit = files.Write("haactors.service", text.Replace("/usr/local/bin/haactors", "/bin/true"));

        using var verify = Process.Start(new ProcessStartInfo(Analyze, ["verify", unit]) { RedirectStandardError = true })!;
        // It also reports on the units that other packages have installed on this machine.
        var faults = Regex.Replace(verify.StandardError.ReadToEnd(), @"^/(usr/)?(lib|etc)/systemd/.*\n", "", RegexOptions.Multiline);
        verify.WaitForExit();

        Assert.Equal((0, ""), (verify.ExitCode, faults));
    }

    private static string Unit([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../systemd/haactors.service"));
}
