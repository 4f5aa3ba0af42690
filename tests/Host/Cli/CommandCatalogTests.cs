using System.Net.Sockets;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli;
using HaActors.Host.Cli.Remote;
using HaActors.Host.Cli.Syntax;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

/// <summary>The help, the suggestions and the completion that are made from the command table.</summary>
public sealed class CommandCatalogTests : CommandTest
{
    [Fact]
    public void First_screen_has_20_commands_with_their_real_arguments()
    {
        var rows = Help("--help").Split('\n').Where(line => line.StartsWith(' ')).Select(line => line.Trim().Split("  ")[0]).ToList();
        var usages = CommandCatalog.Silent.CreateRoot().GetLeaves().Select(command => HelpRow.Of(command).Usage);

        Assert.Equal(20, rows.Count);
        Assert.Empty(rows.Select(row => $"haactors {row}").Except(usages.Select(usage => usage.Replace(" [OPTIONS]", "").Split(" --")[0])));
    }

    [Fact]
    public void Full_help_has_the_exit_statuses_and_omits_the_advanced_commands()
    {
        var help = Help("help --all");

        Assert.All(["\n  config apply ", "\n  version ", "Exit status"], text => Assert.Contains(text, help));
        Assert.DoesNotMatch(@"\n  (cluster |hand-over|counters|lb show|health|upgrade-trial)", help);
    }

    [Fact]
    public void Table_has_every_command_of_the_node()
    {
        var offered = CommandCatalog.Silent.CreateRoot().GetLeaves().OfType<RemoteCommand>().Select(command => command.Definition);
        Assert.Empty(Palettes.All.Except(offered));
    }

    [Fact]
    public void Every_command_has_help_in_the_same_style() => Assert.All(CommandCatalog.Silent.CreateRoot().GetLeaves(), command =>
    {
        var help = Help($"{command.GetPath()} --help");

        Assert.StartsWith($"Usage: {command.GetFullName()}", help);
        Assert.Equal(help, Help($"help {command.GetPath()}"));
        Assert.DoesNotMatch(@"(?i)palette|<[A-Z]+>|yes: |\n  -[a-z]{2}|.{81}", help);
    });

    [Theory]
    [InlineData("node --help", "node undrain")]
    [InlineData("reload -h", "--dry-run  ")]
    [InlineData("config apply --help", "--watch no ")]
    [InlineData("events --help", "--follow")]
    [InlineData("cluster --help", "cluster revoke")]
    public void Help_lists_the_commands_or_options(string line, string expected) => Assert.Contains(expected, Help(line));

    [Theory]
    [InlineData("stauts", "Did you mean haactors status?")]
    [InlineData("help stauts", "Did you mean haactors status?")]
    [InlineData("sites", "Did you mean haactors site?")]
    [InlineData("error", "Did you mean haactors errors?")]
    [InlineData("rollback", "Did you mean haactors config rollback?")]
    [InlineData("node drian h1", "Did you mean haactors node drain?")]
    [InlineData("vip list", "Did you mean haactors vip show?")]
    [InlineData("site shop.test", "Did you mean haactors site show shop.test?")]
    [InlineData("node drain --wiat", "Did you mean --wait?")]
    [InlineData("status --json", "Did you mean --output json?")]
    [InlineData("expand --confg", "Did you mean --config?")]
    [InlineData("vip move web", "Missing NODE")]
    [InlineData("vip move web h1 --node h2", "Unexpected argument 'h1'")]
    [InlineData("node drain h1 --timeout", "--timeout")]
    [InlineData("node drain h1 --timeout 1m -timeout 2m", "--timeout")]
    [InlineData("h2:9110 leave", "works only on this machine")]
    [InlineData("h2:0 status", "1-65535")]
    [InlineData("ban delete 203.0.113.7", "Did you mean haactors ban remove?")]
    [InlineData("server disable", "docs/start/tasks.md")]
    public void Mistake_is_explained(string line, string expected) => Assert.Contains(expected, Parse(line).FindMistake());

    [Theory]
    [InlineData("site add shop.test", "edit")]
    [InlineData("add-vip", "edit")]
    [InlineData("config set maxconn 5", "edit")]
    [InlineData("compression on", "edit")]
    [InlineData("node add", "invite")]
    [InlineData("node remove lb2", "leave")]
    [InlineData("server disable 10.0.0.21", "server drain")]
    [InlineData("failover", "vip drill")]
    [InlineData("migrate", "import")]
    [InlineData("block 203.0.113.7", "ban add")]
    [InlineData("undo", "config rollback")]
    [InlineData("maintenance", "node drain")]
    public void Unknown_command_shows_at_most_three_whose_description_fits(string line, string expected)
    {
        var shown = Parse(line).FindMistake()!.Split("\n  haactors ")[1..];

        Assert.Contains(expected, shown.Select(each => each.Split(':')[0]));
        Assert.InRange(shown.Length, 1, 3);
    }

    [Theory]
    [InlineData("site disable")]
    [InlineData("vip disable")]
    public void Verb_alone_leads_to_no_command_of_another_subject(string line) =>
        Assert.DoesNotContain("haactors leave", Parse(line).FindMistake());

    [Fact]
    public void Doctor_leads_to_the_status_and_not_to_a_key_with_a_similar_name()
    {
        var mistake = Parse("doctor").FindMistake();

        Assert.Contains("Run haactors status", mistake);
        Assert.DoesNotContain("haactors edit", mistake);
    }

    [Fact]
    public void Unknown_command_names_the_page_of_tasks_unless_it_is_a_typo()
    {
        Assert.EndsWith("docs/start/tasks.md", Parse("uninstall").FindMistake());
        Assert.DoesNotContain("manual", Parse("upgrad").FindMistake());
    }

    [Fact]
    public void Word_that_no_description_has_shows_no_command() =>
        Assert.StartsWith("Unknown command 'xyzzy'.\nTo find a task", Parse("xyzzy").FindMistake());

    [Theory]
    [InlineData("node --config a.conf", "run")]
    [InlineData("node --config=a.conf", "run")]
    [InlineData("node -o json", "node show")]
    [InlineData("[::1]:9110 node", "node show")]
    [InlineData("server", "server show")]
    [InlineData("alerts", "alerts show")]
    [InlineData("status show -o json", "status")]
    [InlineData("expand a.conf", "expand")]
    [InlineData("explain server", "explain")]
    [InlineData("backup -- -file", "backup")]
    [InlineData("join h1 -", "join")]
    [InlineData("hand-over systemctl --no-block stop haactors", "hand-over")]
    public void Line_selects_its_command(string line, string command) =>
        Assert.Equal((command, null), (Parse(line).Command.GetPath(), Parse(line).FindMistake()));

    [Fact]
    public void Node_counts_as_running_only_while_its_socket_listens()
    {
        using var files = new TempFiles();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var path = Path.Combine(files.Folder, "pbm.sock");
        Assert.False(BareNodeCommand.IsListening(path));
        socket.Bind(new UnixDomainSocketEndPoint(path));
        Assert.False(BareNodeCommand.IsListening(path));

        socket.Listen();

        Assert.True(BareNodeCommand.IsListening(path));
    }

    [Theory]
    [InlineData("se", "server service")]
    [InlineData("clu", "cluster-key")]
    [InlineData("node ", "drain forget show undrain")]
    [InlineData("help vip m", "move")]
    [InlineData("check ", ShellScripts.Files)]
    [InlineData("config apply --dry-run no", ShellScripts.Files)]
    [InlineData("node --config /e", ShellScripts.Files)]
    [InlineData("reload --", "--allow-minority --allow-removal --dry-run --help --node --output")]
    [InlineData("vip -o ", "json table wide")]
    [InlineData("status --output=j", "--output=json")]
    [InlineData("proxy --mode ", "http tcp")]
    [InlineData("explain ha.node.interf", "ha.node.interface")]
    [InlineData("completion ", "bash fish zsh")]
    [InlineData("nope ", "")]
    public void Last_word_is_completed(string line, string expected) =>
        Assert.Equal(expected, string.Join(' ', LineCompleter.Complete($"haactors {line}")));

    private static ParsedLine Parse(string line) => ParsedLine.Parse(line.Split(' '), TextWriter.Null, TextWriter.Null);

    private string Help(string line)
    {
        Output.GetStringBuilder().Clear();
        Assert.Equal(ExitStatus.Success, HostCommands.Run(line.Split(' '), Output, Errors));
        return Output.ToString();
    }
}
