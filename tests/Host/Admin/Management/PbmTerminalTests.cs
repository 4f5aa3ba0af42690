using System.Reflection;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Common;
using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Terminal;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>How pbm renders a node's replies on a terminal.</summary>
public sealed class PbmTerminalTests
{
    private static readonly TextTable Vips = new(
        ["name", "addresses", "owner", "state", "since", "cause", "link"],
        [
            [
                "web", "10.77.0.101/24 2001:db8::101/64", "h1", "master", "2026-01-02T03:00:00.000Z",
                "the node that had it stopped and gave it up", "-",
            ],
            ["mail", "10.77.0.102/24", "-", "backup", "-", "-", "-"],
        ]);

    private static readonly DateTimeOffset Now = DateTimeOffset.Parse("2026-01-02T03:04:05Z");

    [Fact]
    public void Table_that_is_too_wide_wraps_its_cells_between_words() => Assert.Equal(
        """
        name  addresses         owner  state   since  cause
        web   10.77.0.101/24    h1     master  4 min  the node that had it
              2001:db8::101/64                        stopped and gave it up
        mail  10.77.0.102/24    -      backup  -      -
        """,
        Fit(80));

    [Fact]
    public void Table_that_fits_keeps_every_column() => Assert.Contains("link", Fit(140).Split('\n')[0]);

    [Fact]
    public void Table_that_is_too_wide_lists_the_columns_that_were_omitted()
    {
        var text = Fit(40);
        Assert.EndsWith("Omitted columns: since, cause. Use -o wide to see them.", text);
        Assert.All(text.Split('\n').SkipLast(1), line => Assert.InRange(line.Length, 1, 40));
    }

    [Fact]
    public void Long_word_is_broken_before_a_column_is_dropped()
    {
        var text = TableLayout.Fit(new(["file", "error"], [[new string('x', 200), "refused"]]), new Screen(80, 24, false), Now);

        Assert.Contains("refused", text);
        Assert.Equal(200, text.Count('x'));
        Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 1, 80));
    }

    [Fact]
    public void Brief_columns_exist()
    {
        var rows = typeof(Rows).Assembly.GetTypes().Concat(typeof(AdminMessages).Assembly.GetTypes())
            .Where(type => type.IsDefined(typeof(BriefColumnsAttribute))).ToList();

        Assert.Contains(typeof(AdminMessages.VipRow), rows);
        Assert.All(rows, row => Assert.Empty(row.GetCustomAttribute<BriefColumnsAttribute>()!.Names.Replace("?", "").Split(' ')
            .Except(row.GetProperties().Select(Rows.HeadingOf))));
    }

    [Fact]
    public void Terminal_gets_the_cause_of_an_error_and_a_pipe_gets_all_columns()
    {
        ErrorConsole.SummaryRow row =
            new(7, "2026-01-02T03:04:00.000Z", "sites-https", "b", "10.0.0.21:8080", 500, "server-status", "Why.", "shop.example.com");

        var result = Rows.ToResult([row], RowFormat.Table);

        Assert.Equal(
            """
            count  last  target            server          status  cause
            7      5 s   shop.example.com  10.0.0.21:8080  500     server-status
            """,
            TableLayout.Fit(result.Table!, new Screen(80, 24, false), Now));
        Assert.Contains("Why.", result.Text);
    }

    [Theory]
    [InlineData("moved web to h2")]
    [InlineData("two  words\nand a line")]
    [InlineData("[\n  {}\n]")]
    [InlineData("name  state\nlonger than its column  up")]
    public void Replies_that_are_not_tables_are_unchanged(string reply) =>
        Assert.Equal(reply, new Screen(20, 24, true).FormatReply(new(reply, true, AnswerKind.Output)));

    [Fact]
    public void States_are_coloured_only_if_the_terminal_supports_colour()
    {
        var table = new Answer("", true, AnswerKind.Output) { Table = new(["name", "status"], [["h1", "up"], ["h2", "down"]]) };
        Assert.Equal(
            "\u001b[1mname\u001b[0m  \u001b[1mstatus\u001b[0m\nh1    \u001b[32mup\u001b[0m\nh2    \u001b[31mdown\u001b[0m",
            new Screen(80, 24, true).FormatReply(table));
        Assert.Equal("name  status\nh1    up\nh2    down", new Screen(80, 24, false).FormatReply(table));
    }

    [Theory]
    [InlineData("2026-01-02T03:04:05Z", "now")]
    [InlineData("2026-01-02T03:03:00Z", "65 s")]
    [InlineData("2026-01-01T23:00:00Z", "4 h")]
    [InlineData("2025-12-25T03:04:05Z", "8 days")]
    [InlineData("-", "-")]
    public void Timestamp_is_shown_as_an_age(string time, string age) => Assert.Equal(age, TableLayout.FormatAge(time, Now));

    private static string Fit(int width) => TableLayout.Fit(Vips, new Screen(width, 24, false), Now);
}
