using HaActors.PbmProtocol.Client;
using HaActors.PbmProtocol.Terminal;

namespace HaActors.PbmProtocol.Top;

/// <summary><c>top</c>: shows a continuously updated view of the cluster until the user presses q.</summary>
public sealed class TopProgram(NodeAddress node, TextWriter output)
{
    private const string EnterAlternateScreen = "\u001b[?1049h\u001b[?25l";
    private const string LeaveAlternateScreen = "\u001b[?25h\u001b[?1049l";
    private const string CursorHome = "\u001b[H";
    private const string ClearLine = "\u001b[K";
    private const string ClearBelow = "\u001b[J";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan KeyPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly NodeTables _tables = new(node);
    private readonly TopState _state = new() { Message = TopKeys.Help };

    /// <param name="screen">Null if the output is redirected.</param>
    /// <returns>A value of PbmStatus.</returns>
    public async Task<int> RunAsync(Screen? screen, TextWriter error)
    {
        if (screen is null)
        {
            await error.WriteLineAsync("top needs a terminal; use status, vip show or server show instead").ConfigureAwait(false);
            return PbmStatus.Usage;
        }

        try
        {
            await RefreshAsync().ConfigureAwait(false);
        }
        catch (NodeUnreachableException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Unreachable;
        }

        await output.WriteAsync(EnterAlternateScreen).ConfigureAwait(false);
        // Handle Ctrl-C like q, so that the terminal's screen is restored.
        Console.TreatControlCAsInput = true;
        try
        {
            while (await DrawUntilNextRefreshAsync().ConfigureAwait(false))
            {
                try
                {
                    await RefreshAsync().ConfigureAwait(false);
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
            await output.WriteAsync(LeaveAlternateScreen).ConfigureAwait(false);
        }

        return PbmStatus.Success;
    }

    private async Task RefreshAsync()
    {
        _state.Update(await _tables.ReadAsync(_state.View.Palette).ConfigureAwait(false), DateTimeOffset.UtcNow);
        try
        {
            _state.Summary =
                string.Join(" · ", (await _tables.ReadAsync("status").ConfigureAwait(false)).Select(finding => finding["text"]));
        }
        catch (NodeUnreachableException)
        {
            // Older nodes have no status command.
            _state.Summary = $"{node}";
        }
    }

    /// <returns>False if the user quits.</returns>
    private async Task<bool> DrawUntilNextRefreshAsync()
    {
        Draw();
        for (var waited = TimeSpan.Zero; waited < Interval; waited += KeyPollInterval)
        {
            while (Console.KeyAvailable)
            {
                var key = Console.ReadKey(intercept: true);
                if (key.Key is ConsoleKey.Q or ConsoleKey.Escape || (key.Key == ConsoleKey.C && key.Modifiers == ConsoleModifiers.Control))
                    return false;
                if (!await HandleKeyAsync(key).ConfigureAwait(false))
                    return true;
                Draw();
            }

            await Task.Delay(KeyPollInterval).ConfigureAwait(false);
        }

        return true;
    }

    /// <returns>False if the data must be refreshed now.</returns>
    private async Task<bool> HandleKeyAsync(ConsoleKeyInfo key)
    {
        var view = _state.View;
        if (TopKeys.TryNavigate(_state, key, Console.WindowHeight / 2))
            return _state.View == view;
        if (key.Key is ConsoleKey.H or ConsoleKey.F1 || key.KeyChar == '?')
            _state.Message = TopKeys.Help;
        if (TopKeys.CommandFor(_state, key) is not { Length: > 0 } command)
            return true;
        var (_, text, error) = await _tables.RunCommandAsync(command).ConfigureAwait(false);
        _state.Message = $"{text}{error}".ReplaceLineEndings(" ");
        return false;
    }

    private void Draw()
    {
        var screen = Screen.FromConsole() ?? new Screen(80, 24, false);
        output.Write($"{CursorHome}{string.Join($"{ClearLine}\n", _state.RenderLines(screen))}{ClearLine}{ClearBelow}");
        output.Flush();
    }
}
