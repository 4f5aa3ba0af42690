using System.Globalization;

namespace HaActors.PbmProtocol.Top;

/// <summary>The key bindings of <c>top</c>. The server keys match HATop's.</summary>
public static class TopKeys
{
    public const string Help =
        "1-3 Tab: view   arrows, Page: row   F4 weight as configured  F5 -10  F6 -1  F7 +1  F8 +10   F9 ready  F10 maint  d drain   q quit";

    /// <summary>Moves the selection or switches the view.</summary>
    /// <returns>False if the key is not a navigation key.</returns>
    public static bool TryNavigate(TopState state, ConsoleKeyInfo key, int page)
    {
        var number = key.KeyChar - '1';
        if (key.Key == ConsoleKey.Tab)
            number = (Array.IndexOf(TopView.All, state.View) + 1) % TopView.All.Length;
        if (number >= 0 && number < TopView.All.Length)
        {
            state.SwitchView(TopView.All[number]);
            return true;
        }

        var rows = key.Key switch
        {
            ConsoleKey.UpArrow => -1,
            ConsoleKey.DownArrow => 1,
            ConsoleKey.PageUp => -page,
            ConsoleKey.PageDown => page,
            ConsoleKey.Home => int.MinValue / 2,
            ConsoleKey.End => int.MaxValue / 2,
            _ => default(int?),
        };
        if (rows is { } distance)
            state.MoveSelection(distance);
        return rows is not null;
    }

    /// <summary>The command that a key runs on the selected server.</summary>
    /// <returns>Empty if there is none.</returns>
    public static string[] CommandFor(TopState state, ConsoleKeyInfo key)
    {
        if (state.View.Palette != "lb" || state.SelectedRow is not { } row)
            return [];
        var change = key.Key switch
        {
            ConsoleKey.F4 => ["-weight", "configured"],
            ConsoleKey.F5 => Weight(-10),
            ConsoleKey.F6 => Weight(-1),
            ConsoleKey.F7 => Weight(1),
            ConsoleKey.F8 => Weight(10),
            ConsoleKey.F9 => ["-state", "ready"],
            ConsoleKey.F10 => ["-state", "maint"],
            ConsoleKey.D => ["-state", "drain"],
            _ => [],
        };
        return change.Length == 0 ? [] : ["lb", "set-server", "-backend", row["backend"], "-server", row["server"], .. change];

        string[] Weight(int delta) =>
            ["-weight", $"{Math.Clamp(int.Parse(row["weight"], CultureInfo.InvariantCulture) + delta, 0, 256)}"];
    }
}
