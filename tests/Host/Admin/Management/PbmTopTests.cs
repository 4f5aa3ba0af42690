using HaActors.PbmProtocol.Terminal;
using HaActors.PbmProtocol.Top;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>The live screen of pbm.</summary>
public sealed class PbmTopTests
{
    private static readonly Screen Plain = new(80, 12, false);
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly TopState _state = new();

    [Fact]
    public void Session_rate_is_computed_between_two_polls()
    {
        _state.Update([Server("s1", 100), Server("s2", 7)], Start);
        _state.Update([Server("s1", 150), Server("s2", 7)], Start.AddSeconds(2));
        Assert.Equal(["app s1 25.0 150", "app s2 0.0 7"], Rows(2).Select(row => string.Join(' ', row[0], row[1], row[^3], row[^1])));
    }

    [Fact]
    public void Server_of_a_site_has_its_written_names_and_its_condition_in_80_columns()
    {
        var row = Server("10_0_0_21_8080", 0);
        row["backend"] = "site-a-shop-with-a-very-long-name_example_com_checkout_api";
        row["target"] = "a-shop-with-a-very-long-name.example.com/checkout/api";
        row["address"] = "10.0.0.21:8080";

        _state.Update([row], Start);

        Assert.Equal(["a-shop-with-a-very-long-name", "10.0.0.21:8080", "usable"], Rows(1).Single()[..3]);
    }

    [Fact]
    public void Selection_stays_on_the_same_item_when_rows_are_added()
    {
        _state.Update([Server("s1", 0), Server("s2", 0)], Start);
        Press(ConsoleKey.DownArrow);
        _state.Update([Server("s0", 0), Server("s1", 0), Server("s2", 0)], Start);
        Assert.Equal("s2", _state.SelectedRow!["server"]);
        Press(ConsoleKey.End);
        Press(ConsoleKey.DownArrow);
        Assert.Equal("s2", _state.SelectedRow!["server"]);
    }

    [Fact]
    public void Long_list_scrolls_with_the_selection_and_fits_the_screen()
    {
        _state.Update([.. Enumerable.Range(0, 100).Select(i => Server($"s{i}", i))], Start);
        Press(ConsoleKey.End);
        var lines = _state.RenderLines(Plain);
        Assert.Equal(Plain.Height, lines.Count);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, Plain.Width));
        Assert.Contains("s99", lines[^2]);
    }

    [Theory]
    [InlineData(ConsoleKey.F4, "-weight configured")]
    [InlineData(ConsoleKey.F5, "-weight 0")]
    [InlineData(ConsoleKey.F6, "-weight 4")]
    [InlineData(ConsoleKey.F7, "-weight 6")]
    [InlineData(ConsoleKey.F8, "-weight 15")]
    [InlineData(ConsoleKey.F9, "-state ready")]
    [InlineData(ConsoleKey.F10, "-state maint")]
    [InlineData(ConsoleKey.D, "-state drain")]
    public void Keyboard_shortcuts_issue_the_same_commands_as_in_HATop(ConsoleKey key, string change)
    {
        _state.Update([Server("s1", 0)], Start);
        Assert.Equal($"lb set-server -backend app -server s1 {change}", string.Join(' ', TopKeys.CommandFor(_state, Key(key))));
    }

    [Fact]
    public void Keyboard_shortcuts_for_servers_do_nothing_outside_the_server_view()
    {
        Assert.True(TopKeys.TryNavigate(_state, new ConsoleKeyInfo('2', ConsoleKey.D2, false, false, false), 10));
        _state.Update([new Dictionary<string, string> { ["name"] = "web", ["owner"] = "h1" }], Start);
        Assert.Equal("Addresses", _state.View.Title);
        Assert.Empty(TopKeys.CommandFor(_state, Key(ConsoleKey.F10)));
        Assert.Equal(["web", "h1"], Rows(1).Single()[..2]);
    }

    private static Dictionary<string, string> Server(string name, int total) => new()
    {
        ["backend"] = "app",
        ["server"] = name,
        ["condition"] = "usable",
        ["weight"] = "5",
        ["total"] = $"{total}",
    };

    private static ConsoleKeyInfo Key(ConsoleKey key) => new('\0', key, false, false, false);

    private void Press(ConsoleKey key) => Assert.True(TopKeys.TryNavigate(_state, Key(key), 10));

    private IEnumerable<string[]> Rows(int count) =>
        _state.RenderLines(Plain).Skip(4).Take(count).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
