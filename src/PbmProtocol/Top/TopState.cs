using System.Globalization;
using HaActors.PbmProtocol.Terminal;

namespace HaActors.PbmProtocol.Top;

/// <summary>The state and rendering of <c>top</c>. Does no I/O.</summary>
public sealed class TopState
{
    private const int FramingLines = 5;

    // Two names of this length leave room for a server's condition in 80 columns.
    private const int MaxNameLength = 28;

    private IReadOnlyList<IReadOnlyDictionary<string, string>> _rows = [];
    private Dictionary<string, (double Total, DateTimeOffset Time)> _before = [];
    private Dictionary<string, string> _rates = [];
    private DateTimeOffset _time;

    public TopView View { get; private set; } = TopView.All[0];

    /// <summary>Zero-based.</summary>
    public int SelectedIndex { get; private set; }

    /// <summary>The result of the command for the last key press, or the reason why the displayed data is stale.</summary>
    public string Message { get; set; } = "";

    /// <summary>The cluster's status summary.</summary>
    public string Summary { get; set; } = "";

    public IReadOnlyDictionary<string, string>? SelectedRow => _rows.ElementAtOrDefault(SelectedIndex);

    public void SwitchView(TopView view) => (View, SelectedIndex, _rows, _before, _rates) = (view, 0, [], [], []);

    public void MoveSelection(int rows) => SelectedIndex = Math.Clamp(SelectedIndex + rows, 0, Math.Max(0, _rows.Count - 1));

    /// <summary>Replaces the rows with fresh ones from the node.</summary>
    public void Update(IReadOnlyList<IReadOnlyDictionary<string, string>> rows, DateTimeOffset time)
    {
        var key = SelectedRow is { } selected ? View.KeyOf(selected) : "";
        var totals = rows.Where(row => row.ContainsKey("total")).DistinctBy(View.KeyOf)
            .ToDictionary(View.KeyOf, row => (double.Parse(row["total"], CultureInfo.InvariantCulture), time));
        _rates = totals.Where(pair => _before.ContainsKey(pair.Key)).ToDictionary(
            pair => pair.Key,
            pair => (Math.Max(0, pair.Value.Item1 - _before[pair.Key].Total) / (time - _before[pair.Key].Time).TotalSeconds).ToString(
                "0.0", CultureInfo.InvariantCulture));
        (_rows, _before, _time) = (rows, totals, time);
        // Keep the same row selected when rows are added or removed.
        SelectedIndex = Math.Max(0, _rows.ToList().FindIndex(row => View.KeyOf(row) == key));
    }

    /// <summary>Renders all lines of the screen, from top to bottom. No line is wider than the screen.</summary>
    public IReadOnlyList<string> RenderLines(Screen screen)
    {
        var tabs =
            string.Join("   ", TopView.All.Select((view, i) => view == View ? $"[{i + 1} {view.Title}]" : $" {i + 1} {view.Title} "));
        string[] head = [screen.Bold(Truncate(Summary, screen.Width)), Truncate($"{tabs}   h help  q quit", screen.Width), ""];
        var columns = View.Columns.Where(column => column == TopView.Rate || _rows.Any(row => row.ContainsKey(column))).ToArray();
        var cells = _rows.Select(row => columns.Select(column => FormatCell(row, column)).ToArray()).ToArray();
        var widths = columns.Select((column, i) => cells.Select(row => row[i].Length).Append(column.Length).Max()).ToArray();
        // The last column may be truncated, but its header may not.
        var shown = columns.TakeWhile((column, i) => widths.Take(i).Sum() + (2 * i) + column.Length <= screen.Width).Count();
        var room = Math.Max(1, screen.Height - FramingLines);
        var first = Math.Clamp(SelectedIndex - (room / 2), 0, Math.Max(0, cells.Length - room));
        return
        [
            .. head,
            screen.Bold(FormatLine(columns[..shown], widths, screen, isPlain: true)),
            .. cells.Skip(first).Take(room).Select((row, i) =>
                first + i == SelectedIndex
                    ? screen.Highlight(FormatLine(row[..shown], widths, screen, isPlain: true))
                    : FormatLine(row[..shown], widths, screen, isPlain: false)),
            Truncate(Message, screen.Width),
        ];
    }

    private string FormatCell(IReadOnlyDictionary<string, string> row, string column)
    {
        var text = column switch
        {
            TopView.Rate => _rates.GetValueOrDefault(View.KeyOf(row), ""),
            "since" => TableLayout.FormatAge(row.GetValueOrDefault(column, ""), _time),
            "backend" => Truncate(row.GetValueOrDefault("target", row[column]), MaxNameLength),
            "server" => Truncate(TitleOf(row[column], row.GetValueOrDefault("address", "")), MaxNameLength),
            _ => row.GetValueOrDefault(column, ""),
        };
        return text.Length == 0 ? "-" : text;
    }

    /// <summary>Returns the address of a server whose name was generated from it.</summary>
    private static string TitleOf(string server, string address) =>
        server.Where(char.IsLetterOrDigit).SequenceEqual(address.Where(char.IsLetterOrDigit)) ? address : server;

    /// <summary>Joins the cells and truncates the last one to fit.</summary>
    private static string FormatLine(string[] cells, int[] widths, Screen screen, bool isPlain)
    {
        var (line, used) = ("", 0);
        for (var i = 0; i < cells.Length; i++)
        {
            var padded = Truncate(cells[i].PadRight(widths[i]), screen.Width - used);
            line += isPlain ? padded : screen.ColourByState(cells[i], padded);
            used += padded.Length + 2;
            if (i < cells.Length - 1)
                line += "  ";
        }

        return line;
    }

    private static string Truncate(string text, int width) => text.Length <= width ? text : text[..width];
}
