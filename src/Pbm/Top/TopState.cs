using System.Globalization;
using HaActors.Pbm.Terminal;

namespace HaActors.Pbm.Top;

/// <summary>What is on the screen of <c>pbm top</c>, and how it looks; does not read or write anything.</summary>
internal sealed class TopState
{
    private const int FramingLines = 5;

    private IReadOnlyList<IReadOnlyDictionary<string, string>> _rows = [];
    private Dictionary<string, (double Total, DateTimeOffset Time)> _before = [];
    private Dictionary<string, string> _rates = [];
    private DateTimeOffset _time;

    public TopView View { get; private set; } = TopView.All[0];

    /// <summary>The row that keys are about, from 0.</summary>
    public int Chosen { get; private set; }

    /// <summary>What the last key came to, or why there is nothing new.</summary>
    public string Message { get; set; } = "";

    /// <summary>First words about the cluster.</summary>
    public string Verdict { get; set; } = "";

    public IReadOnlyDictionary<string, string>? ChosenRow => _rows.ElementAtOrDefault(Chosen);

    public void Turn(TopView view) => (View, Chosen, _rows, _before, _rates) = (view, 0, [], [], []);

    public void Move(int rows) => Chosen = Math.Clamp(Chosen + rows, 0, Math.Max(0, _rows.Count - 1));

    /// <summary>Takes what a node has just shown.</summary>
    public void Take(IReadOnlyList<IReadOnlyDictionary<string, string>> rows, DateTimeOffset time)
    {
        var key = ChosenRow is { } chosen ? View.KeyOf(chosen) : "";
        var totals = rows.Where(row => row.ContainsKey("total")).DistinctBy(View.KeyOf)
            .ToDictionary(View.KeyOf, row => (double.Parse(row["total"], CultureInfo.InvariantCulture), time));
        _rates = totals.Where(pair => _before.ContainsKey(pair.Key)).ToDictionary(
            pair => pair.Key,
            pair => (Math.Max(0, pair.Value.Item1 - _before[pair.Key].Total) / (time - _before[pair.Key].Time).TotalSeconds).ToString("0.0", CultureInfo.InvariantCulture));
        (_rows, _before, _time) = (rows, totals, time);
        // Rows come and go; the mark stays on its own.
        Chosen = Math.Max(0, _rows.ToList().FindIndex(row => View.KeyOf(row) == key));
    }

    /// <summary>The whole screen, from the top; no line is wider than it.</summary>
    public IReadOnlyList<string> Lines(Screen screen)
    {
        var tabs = string.Join("   ", TopView.All.Select((view, i) => view == View ? $"[{i + 1} {view.Title}]" : $" {i + 1} {view.Title} "));
        string[] head = [screen.Bold(Cut(Verdict, screen.Width)), Cut($"{tabs}   h help  q quit", screen.Width), ""];
        var columns = View.Columns.Where(column => column == TopView.Rate || _rows.Any(row => row.ContainsKey(column))).ToArray();
        var cells = _rows.Select(row => columns.Select(column => Cell(row, column)).ToArray()).ToArray();
        var widths = columns.Select((column, i) => cells.Select(row => row[i].Length).Append(column.Length).Max()).ToArray();
        // The last one may be cut, but not its name.
        var shown = columns.TakeWhile((column, i) => widths.Take(i).Sum() + (2 * i) + column.Length <= screen.Width).Count();
        var room = Math.Max(1, screen.Height - FramingLines);
        var first = Math.Clamp(Chosen - (room / 2), 0, Math.Max(0, cells.Length - room));
        return
        [
            .. head,
            screen.Bold(Line(columns[..shown], widths, screen, isPlain: true)),
            .. cells.Skip(first).Take(room).Select((row, i) =>
                first + i == Chosen ? screen.Chosen(Line(row[..shown], widths, screen, isPlain: true)) : Line(row[..shown], widths, screen, isPlain: false)),
            Cut(Message, screen.Width),
        ];
    }

    private string Cell(IReadOnlyDictionary<string, string> row, string column)
    {
        var text = column == TopView.Rate ? _rates.GetValueOrDefault(View.KeyOf(row), "") : row.GetValueOrDefault(column, "");
        return text.Length == 0 ? "-" : column == "since" ? TableLayout.Age(text, _time) : text;
    }

    /// <summary>Cells side by side, the last one as far as there is room for it.</summary>
    private static string Line(string[] cells, int[] widths, Screen screen, bool isPlain)
    {
        var (line, used) = ("", 0);
        for (var i = 0; i < cells.Length; i++)
        {
            var padded = Cut(cells[i].PadRight(widths[i]), screen.Width - used);
            line += isPlain ? padded : screen.Coloured(cells[i], padded);
            used += padded.Length + 2;
            if (i < cells.Length - 1)
                line += "  ";
        }

        return line;
    }

    private static string Cut(string text, int width) => text.Length <= width ? text : text[..width];
}
