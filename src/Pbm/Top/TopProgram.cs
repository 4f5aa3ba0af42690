using HaActors.Pbm.Terminal;

namespace HaActors.Pbm.Top;

/// <summary><c>pbm top</c>: a live screen of the cluster, until q.</summary>
internal sealed class TopProgram(NodeAddress node, TextWriter output)
{
    private const string OwnScreen = "\u001b[?1049h\u001b[?25l";
    private const string FormerScreen = "\u001b[?25h\u001b[?1049l";
    private const string ToTheTop = "\u001b[H";
    private const string ClearLine = "\u001b[K";
    private const string ClearBelow = "\u001b[J";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenKeys = TimeSpan.FromMilliseconds(50);

    private readonly NodeTables _tables = new(node);
    private readonly TopState _state = new() { Message = TopKeys.Help };

    /// <returns>A value of ExitStatus.</returns>
    /// <exception cref="NodeUnreachableException">The node does not answer at the start.</exception>
    public async Task<int> RunAsync()
    {
        await LookAsync().ConfigureAwait(false);
        await output.WriteAsync(OwnScreen).ConfigureAwait(false);
        // Ctrl-C ends it as q does, so that the terminal gets its own screen back.
        Console.TreatControlCAsInput = true;
        try
        {
            while (await DrawUntilNextLookAsync().ConfigureAwait(false))
            {
                try
                {
                    await LookAsync().ConfigureAwait(false);
                }
                catch (NodeUnreachableException e)
                {
                    _state.Message = e.Message;
                }
            }
        }
        finally
        {
            Console.TreatControlCAsInput = false;
            await output.WriteAsync(FormerScreen).ConfigureAwait(false);
        }

        return ExitStatus.Success;
    }

    private async Task LookAsync()
    {
        _state.Take(await _tables.ReadAsync(_state.View.Palette).ConfigureAwait(false), DateTimeOffset.UtcNow);
        try
        {
            _state.Verdict = string.Join(" · ", (await _tables.ReadAsync("status").ConfigureAwait(false)).Select(finding => finding["text"]));
        }
        catch (NodeUnreachableException)
        {
            // Nodes of earlier versions don't sum up.
            _state.Verdict = $"{node}";
        }
    }

    /// <returns>False: the user leaves.</returns>
    private async Task<bool> DrawUntilNextLookAsync()
    {
        Draw();
        for (var waited = TimeSpan.Zero; waited < Interval; waited += BetweenKeys)
        {
            while (Console.KeyAvailable)
            {
                var key = Console.ReadKey(intercept: true);
                if (key.Key is ConsoleKey.Q or ConsoleKey.Escape || (key.Key == ConsoleKey.C && key.Modifiers == ConsoleModifiers.Control))
                    return false;
                if (!await PressAsync(key).ConfigureAwait(false))
                    return true;
                Draw();
            }

            await Task.Delay(BetweenKeys).ConfigureAwait(false);
        }

        return true;
    }

    /// <returns>False: what is shown is to be asked for now.</returns>
    private async Task<bool> PressAsync(ConsoleKeyInfo key)
    {
        var view = _state.View;
        if (TopKeys.Move(_state, key, Console.WindowHeight / 2))
            return _state.View == view;
        if (key.Key is ConsoleKey.H or ConsoleKey.F1 || key.KeyChar == '?')
            _state.Message = TopKeys.Help;
        if (TopKeys.OrderOf(_state, key) is not { Length: > 0 } order)
            return true;
        var (_, text, error) = await _tables.OrderAsync(order).ConfigureAwait(false);
        _state.Message = $"{text}{error}".ReplaceLineEndings(" ");
        return false;
    }

    private void Draw()
    {
        var screen = Screen.OfConsole() ?? new Screen(80, 24, false);
        output.Write($"{ToTheTop}{string.Join($"{ClearLine}\n", _state.Lines(screen))}{ClearLine}{ClearBelow}");
        output.Flush();
    }
}
