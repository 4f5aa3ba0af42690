using System.Globalization;
using System.Text;
using HaActors.Actors.Traffic;
using HaActors.Host.Logging;
using HaActors.Host.State;
using HaActors.Net.Native;
using HaActors.Net.Status;

namespace HaActors.Host;

/// <summary>
/// Keeps the bans of this node for its next start, in the folder that systemd gives it (StateDirectory=). The first line says which form the others have: a
/// ban each, its parts between tabs. Written by a task of its own, the newest state last; safe from every thread.
/// </summary>
/// <param name="problems">Has a problem while a write has failed; the write is retried until it succeeds.</param>
internal sealed class BanFile(string path, NodeProblems? problems = null) : IBanStore
{
    private const string Form = "haactors-bans 1";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private IReadOnlyCollection<Ban>? _next;
    private Task _writing = Task.CompletedTask;
    private bool _hasFailed;

    /// <summary>Where systemd says; null: it says nothing, and bans are kept by the other nodes alone.</summary>
    public static BanFile? OfService(NodeProblems problems) =>
        StateFolder.PathOf("bans") is { } file ? new BanFile(file, problems) : null;

    /// <summary>What was written last; none if there is no such file, or another version has written it.</summary>
    public IEnumerable<Ban> Read()
    {
        try
        {
            return File.Exists(path) && File.ReadAllLines(path) is [Form, .. var lines] ? [.. lines.Select(Parse).OfType<Ban>()] : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Complain(error);
            return [];
        }
    }

    public void Write(IReadOnlyCollection<Ban> bans)
    {
        lock (_lock)
        {
            _next = bans;
            if (_writing.IsCompleted)
                _writing = Task.Run(WriteAllAsync);
        }
    }

    /// <summary>Ends when all is written.</summary>
    public Task WrittenAsync()
    {
        lock (_lock)
            return _writing;
    }

    private async Task WriteAllAsync()
    {
        while (true)
        {
            IReadOnlyCollection<Ban> bans;
            lock (_lock)
            {
                if (_next is null)
                {
                    _writing = Task.CompletedTask;
                    return;
                }

                (bans, _next) = (_next, null);
            }

            try
            {
                AtomicFile.Write(path, Encoding.UTF8.GetBytes(string.Concat(bans.Select(Line).Prepend(Form).Select(line => $"{line}\n"))));
                _hasFailed = false;
                problems?.Clear("state", path);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (!_hasFailed)
                    Complain(error);
                _hasFailed = true;
                problems?.Raise("state", path, $"bans cannot be written to {path}, so they are lost if all nodes stop: {error.Message}");
                await Task.Delay(RetryInterval);
                lock (_lock)
                    _next ??= bans;
            }
        }
    }

    private void Complain(Exception error) => HostLog.Current.Warning("bans", $"{path}: {error.Message}; bans are lost if all nodes stop at once");

    private static string Line(Ban ban) => string.Create(
        CultureInfo.InvariantCulture,
        $"{ban.Network}\t{ban.SetUnixMs}\t{ban.EndUnixMs}\t{(ban.IsLifted ? "lifted" : "banned")}\t{ban.Node}\t{ban.Cause}{(ban.KeptUnixMs > ban.EndUnixMs ? $"\t{ban.KeptUnixMs}" : "")}");

    private static Ban? Parse(string line) =>
        line.Split('\t') is [var network, var set, var end, var state, var node, var cause, .. var kept]
            && Number(set) is { } setMs && Number(end) is { } endMs && Number(kept is [] ? end : kept[0]) is { } keptMs
            && new Ban(network, setMs, endMs, state == "lifted", node, cause) { KeptUnixMs = keptMs } is { IsWhole: true } ban ? ban : null;

    private static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
