using System.Globalization;
using System.Text;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Limits;
using HaActors.Net.Native;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.State;

/// <summary>
/// Persists this node's bans in the systemd state directory (StateDirectory=). The first line identifies the format; each other line is one
/// ban with tab-separated fields. A background task performs the writes in order, so the file ends up with the newest state. Thread-safe.
/// </summary>
/// <param name="problems">Receives a status problem for as long as writing fails. The write is retried until it succeeds.</param>
internal sealed partial class BanFile(string path, NodeProblems? problems = null, ILogger? logger = null) : IBanStore
{
    private const string FormatHeader = "haactors-bans 1";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly Lock _lock = new();
    private IReadOnlyCollection<Ban>? _next;
    private TaskCompletionSource<string?>? _nextSaved;
    private Task _writing = Task.CompletedTask;
    private bool _hasFailed;

    /// <summary>
    /// Returns null if systemd provides no state directory. In that case, bans survive a restart of this node only because the other nodes
    /// hold them.
    /// </summary>
    public static BanFile? OpenInStateFolder(NodeProblems problems, ILogger logger) =>
        StateFolder.PathOf("bans") is { } file ? new BanFile(file, problems, logger) : null;

    /// <summary>Reads the stored bans. Returns none if the file is missing or has another format version.</summary>
    public IEnumerable<Ban> Read()
    {
        try
        {
            return File.Exists(path) && File.ReadAllLines(path) is [FormatHeader, .. var lines]
                ? [.. lines.Select(Parse).OfType<Ban>()]
                : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogFailure(_logger, path, error.Message);
            return [];
        }
    }

    public Task<string?> SaveAsync(IReadOnlyCollection<Ban> bans)
    {
        lock (_lock)
        {
            _next = bans;
            _nextSaved ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_writing.IsCompleted)
                _writing = Task.Run(WriteAllAsync);
            return _nextSaved.Task;
        }
    }

    /// <summary>Completes when all pending writes are done.</summary>
    public Task FlushAsync()
    {
        lock (_lock)
            return _writing;
    }

    private async Task WriteAllAsync()
    {
        while (true)
        {
            IReadOnlyCollection<Ban> bans;
            TaskCompletionSource<string?>? saved;
            lock (_lock)
            {
                if (_next is null)
                {
                    _writing = Task.CompletedTask;
                    return;
                }

                (bans, _next) = (_next, null);
                (saved, _nextSaved) = (_nextSaved, null);
            }

            try
            {
                AtomicFile.Write(
                    path, Encoding.UTF8.GetBytes(string.Concat(bans.Select(FormatLine).Prepend(FormatHeader).Select(line => $"{line}\n"))));
                _hasFailed = false;
                problems?.Clear("state", path);
                saved?.SetResult(null);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (!_hasFailed)
                    LogFailure(_logger, path, error.Message);
                _hasFailed = true;
                problems?.Raise("state", path, $"bans cannot be written to {path}, so they are lost if all nodes stop: {error.Message}");
                saved?.SetResult($"Cannot write {path}: {error.Message.TrimEnd('.')}. The change may be lost if all nodes stop.");
                await Task.Delay(RetryInterval);
                lock (_lock)
                    _next ??= bans;
            }
        }
    }

    private static string FormatLine(Ban ban) => string.Create(
        CultureInfo.InvariantCulture,
        $"{ban.Network}\t{ban.SetUnixMs}\t{ban.EndUnixMs}\t{(ban.IsLifted ? "lifted" : "banned")}\t{ban.Node}\t{ban.Cause}"
        + $"{(ban.KeptUnixMs > ban.EndUnixMs ? $"\t{ban.KeptUnixMs}" : "")}");

    private static Ban? Parse(string line) =>
        line.Split('\t') is [var network, var set, var end, var state, var node, var cause, .. var kept]
            && ParseNumber(set) is { } setMs && ParseNumber(end) is { } endMs && ParseNumber(kept is [] ? end : kept[0]) is { } keptMs
            && new Ban(network, setMs, endMs, state == "lifted", node, cause) { KeptUnixMs = keptMs } is { IsValid: true } ban ? ban : null;

    private static long? ParseNumber(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    [LoggerMessage(LogLevel.Warning, "Cannot use {Path}: {Reason}; bans are lost if all nodes stop at the same time")]
    private static partial void LogFailure(ILogger logger, string path, string reason);
}
