using System.Diagnostics;
using HaActors.Host.Tests.Manual;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests;

/// <summary>Verifies that the shell commands recommended in the manual treat untrusted input as plain text.</summary>
public sealed class DocumentedCommandsTests : IDisposable
{
    /// <summary>
    /// A possible reply of a server to a check. The GNU mailutils mailer executes lines that begin with a tilde and an exclamation mark.
    /// </summary>
    private const string Hostile = @"~!touch x\n~!touch x\c %s%n $(touch x) `touch x` ""; touch x; ' -s $HOME *";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("haactors-test-");

    public static TheoryData<string> MailCommands => [.. Commands];

    // AlertServicesTests gives untrusted text to the real Apprise.
    private static IEnumerable<string> Commands =>
        ManualPages.All.SelectMany(CommandsOf).Distinct().Where(command => !command.Contains("apprise", StringComparison.Ordinal));

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(MailCommands))]
    public void Documented_mail_command_passes_untrusted_text_literally_and_on_one_line(string command)
    {
        Run(command, program: "mail", server: "n1");

        var line = Assert.Single(File.ReadAllLines(Path.Combine(_folder.FullName, "body")));
        Assert.EndsWith(Hostile, line);
        Assert.DoesNotMatch("^[~.]", line);
        Assert.Equal(["-s", "root"], File.ReadAllLines(Path.Combine(_folder.FullName, "words")).Where((_, index) => index != 1));
        Assert.Equal(["body", "mail", "words"], _folder.GetFiles().Select(file => file.Name).Order());
    }

    /// <summary>The arguments of /bin/sh -c in the configuration examples of a page.</summary>
    private static IEnumerable<string> CommandsOf(string page)
    {
        foreach (var example in ManualPages.Blocks(page, "hocon").Where(text => text.Contains("/bin/sh", StringComparison.Ordinal)))
        {
            var written = TestConfig.Text(TestConfig.Node + example).Written.ToDictionary(value => value.Path, value => value.Value);
            foreach (var (path, _) in written.Where(value => value.Value == "-c"))
                yield return written[path.Replace("[1]", "[2]", StringComparison.Ordinal)];
        }
    }

    /// <summary>Runs a command with a stand-in for its program, which writes its input and its arguments to files.</summary>
    private void Run(string command, string program, string server)
    {
        var path = Path.Combine(_folder.FullName, program);
        File.WriteAllText(path, "#!/bin/sh\ncat >body\nfor word; do printf '%s\\n' \"$word\"; done >words\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var start = new ProcessStartInfo("/bin/sh", ["-c", command, "sh", "INSTANCE", "web", "MASTER", "254"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardInput = true,
        };
        start.Environment["PATH"] = $"{_folder.FullName}:/usr/bin:/bin";
        foreach (var name in new[] { "HA_NODE", "HA_VIP", "HA_BACKEND" })
            start.Environment[name] = "n1";
        start.Environment["HA_SERVER"] = server;
        foreach (var name in new[] { "HA_DETAIL", "HA_CAUSE" })
            start.Environment[name] = Hostile;
        using var shell = Process.Start(start)!;
        shell.StandardInput.Close();
        shell.WaitForExit();
    }
}
