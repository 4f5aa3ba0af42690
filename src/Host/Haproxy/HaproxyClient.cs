using System.Net.Sockets;
using System.Text;
using HaActors.Host.Config;

namespace HaActors.Host.Haproxy;

/// <summary>
/// One client of the statistics socket. As in HAProxy, the connection closes once all received lines have run, unless the client has
/// sent <c>prompt</c>. Semicolons separate commands on one line.
/// </summary>
internal sealed class HaproxyClient(Socket socket, HaproxyCommands commands, PbmLevel level)
{
    /// <summary>Bytes, as HAProxy's buffer has.</summary>
    public const int LongestLine = 16384;

    // HAProxy's "stats timeout".
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(10);

    private readonly byte[] _buffer = new byte[LongestLine];
    private readonly HaproxyTalk _talk = new(level, UsualTimeout);
    private int _length;

    public async Task ServeAsync(CancellationToken stop)
    {
        do
        {
            if (await ReadLineAsync(stop) is not { } line)
                return;
            await SendAsync(await AnswerAsync(line), stop);
        }
        while (!_talk.IsOver && (_talk.Prompts || _length > 0 || socket.Available > 0));
        socket.Shutdown(SocketShutdown.Send);
    }

    private async Task<string> AnswerAsync(string line)
    {
        var text = new StringBuilder();
        foreach (var words in Parse(line))
        {
            var answer = await commands.RunAsync(words, _talk);
            if (_talk.IsOver)
                break;
            text.Append(answer).Append(_talk.Prompts ? "\n> " : "\n");
        }

        return text.ToString();
    }

    /// <summary>Null: the client has said all, or something too long.</summary>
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
            using var limit = LimitOf(stop);
            var got = await socket.ReceiveAsync(_buffer.AsMemory(_length), limit.Token);
            if (got == 0)
                return null;
            _length += got;
        }
    }

    private async Task SendAsync(string text, CancellationToken stop)
    {
        ReadOnlyMemory<byte> rest = Encoding.UTF8.GetBytes(text);
        while (!rest.IsEmpty)
        {
            using var limit = LimitOf(stop);
            rest = rest[await socket.SendAsync(rest, limit.Token)..];
        }
    }

    private CancellationTokenSource LimitOf(CancellationToken stop)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(_talk.Timeout);
        return limit;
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
