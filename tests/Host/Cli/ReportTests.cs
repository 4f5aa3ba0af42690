using System.CommandLine;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Backup;
using HaActors.Host.Cli;
using HaActors.Host.Commands;
using HaActors.Host.Common;
using HaActors.Host.Report;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ReportTests : CommandTest
{
    private const string Secret = "hunter2";

    private readonly List<string> _commands = [];
    private readonly string _archive;
    private Func<string, ProgramOutput> _pbm = _ => new(3, "", "can't connect");
    private string _log = "";

    public ReportTests() => _archive = Path.Combine(Files.Folder, "report.tar.gz");

    [Theory]
    [InlineData("ha.vip-defaults { protocol = vrrp2, password = hunter2 }")]
    [InlineData("ha.admin.http.auth = [\"bob:hunter2\"]")]
    [InlineData("ha.admin.http { bind = \"127.0.0.1:9000\", tokens.ci { secret = hunter2hunter2hunter2hunter2, level = admin } }")]
    [InlineData("word = hunter2\nha.backends.app.check { type = redis, password = ${word} }")]
    [InlineData("ha.backends.app.check { type = http, headers = [\"X-Me: Bearer hunter2\"] }")]
    [InlineData("ha.backends.app.check { type = http, uri = \"/up?k=hunter2\" }")]
    [InlineData("ha.backends.app.check { type = redis, pasword = hunter2 }")]
    [InlineData("ha.backends.app.notify-down = [/bin/true, \"https://bob:hunter2@chat/\"]")]
    [InlineData("ha.backends.app.acls.a = \"hdr(Authorization) 'Basic hunter2'\"")]
    [InlineData("ha.backends.app.rules = [\"add-header X-Friend hunter2\"]")]
    [InlineData("ha.backends.app.check { type = program, command = /bin/true, arguments = [-a, hunter2] }")]
    [InlineData("ha.backends.app.notify-down = [/bin/true, -u, \"bob:hunter2\"]")]
    [InlineData("ha.backends.app.rules = [\"redirect location https://chat.example/hunter2\"]")]
    public void Configured_secret_is_hidden_wherever_it_is_repeated(string line)
    {
        var secret = line.Contains("tokens", StringComparison.Ordinal) ? string.Concat(Enumerable.Repeat(Secret, 4)) : Secret;
        _log = $"notify: the program printed {secret} and failed";
        RunNode(line, $"app  s1  down  the server sent {secret} twice");

        var report = Report(line);

        Assert.All(report.Values, text => Assert.DoesNotContain(Secret, text));
        Assert.Contains("10.77.0.12:8080", report["config-file.txt"]);
        Assert.Equal("notify: the program printed (hidden) and failed\n", report["log.txt"]);
        Assert.Equal("app  s1  down  the server sent (hidden) twice\n", report["pbm/lb-show.txt"]);
    }

    [Theory]
    [InlineData("ha.backends.app.notify-down = [/bin/true, -u, \"bob:hunter2\"]")]
    [InlineData("ha.backends.app.check { type = program, command = /bin/true, arguments = [hunter2] }")]
    [InlineData("ha.backends.app.rules = [\"redirect location https://chat.example/hooks/hunter2\"]")]
    [InlineData("ha.backends.app.rules = [\"redirect location /login?k=hunter2\"]")]
    [InlineData("ha.backends.app.check { type = http, uri = /ping/hunter2 }")]
    [InlineData("ha.sites.shop { https = off, to = \"10.0.0.1:80\", health = /ping/hunter2 }")]
    public void Values_that_config_show_displays_are_hidden_if_they_can_be_credentials(string line)
    {
        RunNode(line, "");

        var report = Report(line);

        Assert.Contains("ha.backends.app.", report["config-running.txt"]);
        Assert.All(report.Values, text => Assert.DoesNotContain(Secret, text));
    }

    [Fact]
    public void Keys_and_credentials_in_the_log_are_hidden()
    {
        var clusterKey = ClusterKey.GenerateFileText().Trim();
        var keyFile = Files.Write("cluster.key", clusterKey);
        File.SetUnixFileMode(keyFile, BackupArchive.Private);
        using var privateKey = ECDsa.Create();
        var pem = privateKey.ExportPkcs8PrivateKeyPem();
        _log = $"""
            a {clusterKey.Split(':')[1]}
            b {ClusterKey.GenerateFileText().Trim()}
            c {pem}
            d redis://{Secret}@db/ https://chat/hooks/{Secret} /a?b={Secret}
            e Authorization: Basic {Secret}
            f akka.tcp://ha@10.77.0.11:4053
            """;

        var report = Report($"ha.cluster.key = \"{keyFile}\"");

        Assert.Equal(
            """
            a (hidden)
            b (hidden)
            c (hidden)
            d redis://(hidden)@db/ https://chat/(hidden) /a?b=(hidden)
            e Authorization: (hidden)
            f akka.tcp://ha@10.77.0.11:4053
            """,
            report["log.txt"].TrimEnd());
    }

    [Fact]
    public void Report_of_a_running_node_has_its_tables_but_none_that_lists_clients()
    {
        RunNode("", "tokens  s1  up");

        var report = Report("");

        Assert.Equal("tokens  s1  up\n", report["pbm/lb-show.txt"]);
        Assert.All(["status-show", "events-tail", "metrics-show"], name => Assert.Contains($"pbm/{name}.txt", report.Keys));
        Assert.All(["ban-show", "lb-sessions", "lb-table"], name => Assert.DoesNotContain($"pbm/{name}.txt", report.Keys));
        Assert.Equal(BackupArchive.Private, File.GetUnixFileMode(_archive));
    }

    [Theory]
    [InlineData("", "node.conf is good")]
    [InlineData("ha.backends.app.balanse = first", "balanse")]
    public void Report_of_a_stopped_node_lists_what_is_missing(string line, string check)
    {
        var report = Report(line);

        Assert.Equal($"pbm {Files.Folder}/pbm.sock config show -o json", Assert.Single(_commands, command => command.StartsWith("pbm")));
        Assert.Contains(check, report["check.txt"]);
        Assert.StartsWith("haactors ", report["version.txt"]);
        Assert.Contains("MemTotal", report["machine.txt"]);
        foreach (var text in new[] { report["README.txt"], Errors.ToString() })
        {
            Assert.Contains("tables, events and metrics: can't connect", text);
            Assert.Contains("the log: the journal has no entries", text);
        }
    }

    [Theory]
    [InlineData("ha.log.sessions.to = stdout", "--priority=notice")]
    [InlineData("ha.backends.app.balanse = first", "--priority=notice")]
    [InlineData("", "--priority=debug")]
    public void Access_log_in_the_journal_is_left_out(string line, string option)
    {
        Report(line);

        Assert.Contains(option, _commands.Single(command => command.StartsWith("journalctl")));
    }

    [Fact]
    public void Existing_file_is_not_replaced()
    {
        File.WriteAllText(_archive, "mine");

        Assert.Equal(ExitStatus.OutputFailed, Run(""));
        Assert.Equal("mine", File.ReadAllText(_archive));
    }

    private void RunNode(string line, string table)
    {
        var shown = Rows.ToJson([.. Secrets.Hide(TestConfig.Text(TestConfig.Node + TestConfig.App + line).Written)]);
        _pbm = command => new(0, command.Contains("config show") ? shown : table, "");
    }

    private int Run(string line)
    {
        var config = Files.Write("node.conf", $$"""
            {{TestConfig.Node}}{{TestConfig.App}}
            ha.admin.pbm { host = "", socket = "{{Files.Folder}}/pbm.sock" }
            {{line}}
            """);
        var root = new RootCommand { new ReportCommand(() => TestConfig.Machine, RunProgramAsync, Output, Errors).Create() };
        return root.Parse(["report", _archive, "--config", config, "--state", Files.Folder]).Invoke();
    }

    private Task<ProgramOutput> RunProgramAsync(string[] command)
    {
        _commands.Add(string.Join(' ', command));
        return Task.FromResult(command[0] == "pbm" ? _pbm(_commands[^1]) : new ProgramOutput(0, command[0] == "ip" ? "" : _log, ""));
    }

    /// <summary>Returns the text of each file of the report, by its path below the report's folder.</summary>
    private Dictionary<string, string> Report(string line)
    {
        Assert.Equal(ExitStatus.Success, Run(line));
        using var tar = new TarReader(new GZipStream(File.OpenRead(_archive), CompressionMode.Decompress));
        var files = new Dictionary<string, string>();
        while (tar.GetNextEntry() is { } entry)
            files.Add(entry.Name.Split('/', 2)[1], new StreamReader(entry.DataStream!).ReadToEnd());
        return files;
    }
}
