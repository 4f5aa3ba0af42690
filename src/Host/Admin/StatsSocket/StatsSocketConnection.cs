using System.Net.Sockets;
using System.Text;
using HaActors.Config;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// One client of the statistics socket. As in HAProxy, the connection closes once all received lines have run, unless the client has
/// sent <c>prompt</c>. Semicolons separate commands on one line.
/// </summary>
internal sealed class StatsSocketConnection(Socket socket, StatsSocketCommands commands, Lazy<PbmLevel> level)
{
    /// <summary>In bytes; the size of HAProxy's buffer.</summary>
    public const int MaxLineLength = 16384;

    private const string PayloadMark = "<<";
    private const int MaxPayloadLength = 1 << 20;

    // HAProxy's "stats timeout".
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private readonly byte[] _buffer = new byte[MaxLineLength];
    private readonly StatsSocketSessionState _session = new(level, DefaultTimeout);
    private int _length;

    // The line whose payload is being read.
    private string? _awaitsPayload;

    public async Task ServeAsync(CancellationToken stop)
    {
        try
        {
            await ServeLinesAsync(stop);
        }
        finally
        {
            // The line was too long, or the client has left or paused within it or its payload.
            var unfinished = _awaitsPayload ?? Encoding.UTF8.GetString(_buffer, 0, _length);
            foreach (var words in unfinished.Split('\n').SelectMany(Parse))
                commands.Skip(words, _session);
        }
    }

    private async Task ServeLinesAsync(CancellationToken stop)
    {
        do
        {
            if (await ReadLineAsync(stop) is not { } line)
                return;
            List<string>? payload = null;
            if (line.EndsWith(PayloadMark, StringComparison.Ordinal))
            {
                _awaitsPayload = line = line[..^PayloadMark.Length];
                payload = await ReadPayloadAsync(stop);
                if (payload is null)
                {
                    await SendAsync($"The payload must end with an empty line within {MaxPayloadLength} characters.\n\n", stop);
                    return;
                }

                _awaitsPayload = null;
            }

            await SendAsync(await ExecuteLineAsync(line, payload), stop);
        }
        while (!_session.IsOver && (_session.Prompts || _length > 0 || socket.Available > 0));
        socket.Shutdown(SocketShutdown.Send);
    }

    private async Task<string> ExecuteLineAsync(string line, List<string>? payload)
    {
        var text = new StringBuilder();
        var all = Parse(line).ToList();
        foreach (var words in all)
        {
            _session.Payload = ReferenceEquals(words, all[^1]) ? payload : null;
            var reply = await commands.RunAsync(words, _session);
            if (_session.IsOver)
                break;
            text.Append(reply).Append(_session.Prompts ? "\n> " : "\n");
        }

        return text.ToString();
    }

    /// <summary>Reads the lines up to an empty one. Returns null if there is none within the limit.</summary>
    private async Task<List<string>?> ReadPayloadAsync(CancellationToken stop)
    {
        List<string> lines = [];
        var length = 0;
        while (length <= MaxPayloadLength && await ReadLineAsync(stop) is { } line)
        {
            if (line.Length == 0)
                return lines;
            lines.Add(line);
            length += line.Length + 1;
        }

        return null;
    }

    /// <summary>Returns null at the end of input, or if the line is too long.</summary>
    private async Task<string?> ReadLineAsync(CancellationToken stop)
    {
        while (true)
        {
            var end = _buffer.AsSpan(0, _length).IndexOf((byte)'\n');
            if (end >= 0)
            {
                var line = Encoding.UTF8.GetString(_buffer, 0, end).TrimEnd('\r');
                _buffer.AsSpan(end + 1, _length - end - 1).CopyTo(_buffer);
                _length -= end + 1;
                return line;
            }

            if (_length == _buffer.Length)
                return null;
            using var timeout = CreateTimeout(stop);
            var received = await socket.ReceiveAsync(_buffer.AsMemory(_length), timeout.Token);
            if (received == 0)
                return null;
            _length += received;
        }
    }

    private async Task SendAsync(string text, CancellationToken stop)
    {
        ReadOnlyMemory<byte> rest = Encoding.UTF8.GetBytes(text);
        while (!rest.IsEmpty)
        {
            using var timeout = CreateTimeout(stop);
            rest = rest[await socket.SendAsync(rest, timeout.Token)..];
        }
    }

    private CancellationTokenSource CreateTimeout(CancellationToken stop)
    {
        var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(_session.Timeout);
        return timeout;
    }

    /// <summary>Splits a line into commands and those into words. A backslash escapes the next character.</summary>
    private static IEnumerable<string[]> Parse(string line)
    {
        var words = new List<string>();
        var word = new StringBuilder();
        for (var i = 0; i <= line.Length; i++)
        {
            var next = i < line.Length ? line[i] : ';';
            if (next is not (' ' or '\t' or ';'))
            {
                word.Append(next == '\\' && i + 1 < line.Length ? line[++i] : next);
                continue;
            }

            if (word.Length > 0)
                words.Add(word.ToString());
            word.Clear();
            if (next != ';')
                continue;
            yield return [.. words];
            words.Clear();
        }
    }
}
