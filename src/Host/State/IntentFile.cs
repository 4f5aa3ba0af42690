using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Intent;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.State;

/// <summary>Stores the operator intent (runtime changes such as drains and pins) as JSON in the state folder. Thread-safe.</summary>
/// <param name="cluster">The cluster's name. A machine that moves to another cluster must not bring its drains and pins along.</param>
internal sealed partial class IntentFile(string path, string cluster, NodeProblems problems, ILogger? logger = null) : IIntentStore
{
    public const string Name = "intent.json";

    private const int Format = 1;
    private const string Source = "state";

    // How long the status keeps reporting an unreadable file. It is long enough for an operator to notice in the morning if the node
    // restarted at night.
    private static readonly TimeSpan UnreadableNotice = TimeSpan.FromHours(12);

    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly Lock _lock = new();
    private Task<string?> _saving = Task.FromResult<string?>(null);
    private OperatorIntent? _saved;
    private OperatorIntent _latest = OperatorIntent.Empty;
    private bool _isFailing;

    /// <summary>Creates the operator intent of this process from what an earlier process has stored.</summary>
    public static IntentHolder Open(string cluster, NodeProblems problems, ILogger logger)
    {
        if (StateFolder.PathOf(Name) is not { } path)
        {
            LogNoStateFolder(logger, StateFolder.Variable);
            return new IntentHolder();
        }

        var file = new IntentFile(path, cluster, problems, logger);
        return new IntentHolder { Store = file, Current = file.Read() };
    }

    /// <summary>
    /// Reads the stored intent. Returns an empty intent if there is no usable file. An unusable file is renamed, so that the next save does
    /// not destroy it.
    /// </summary>
    public OperatorIntent Read()
    {
        try
        {
            return File.Exists(path) ? Parse(File.ReadAllBytes(path)) : OperatorIntent.Empty;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            var reason = error is JsonException json ? $"invalid JSON in line {json.LineNumber + 1}" : error.Message.TrimEnd('.');
            var text = $"Cannot load {path}: {reason}. {RenameRejectedFile()} Check node drains, VIP pins and server states.";
            LogFailure(_logger, text);
            problems.Raise(Source, Name, text, lifetime: UnreadableNotice);
            return OperatorIntent.Empty;
        }
    }

    public Task<string?> SaveAsync(OperatorIntent intent)
    {
        lock (_lock)
        {
            _latest = intent;
            return _saving = _saving.ContinueWith(_ => SaveLatest(), TaskScheduler.Default);
        }
    }

    private OperatorIntent Parse(byte[] bytes)
    {
        var format = JsonSerializer.Deserialize(bytes, IntentJson.Default.IntentHeader)?.Format;
        if (format != Format)
            throw new InvalidDataException($"it has format {format}, and this release reads format {Format}");

        var content = JsonSerializer.Deserialize(bytes, IntentJson.Default.IntentContent)!;
        if (content.Cluster != cluster)
        {
            throw new InvalidDataException(
                $"it belongs to the cluster {PrintableText.From(content.Cluster)}, and ha.cluster.name is {cluster}");
        }

        return Array.FindIndex(content.Entries, entry => entry is not { IsValid: true, HasValidValue: true }) is var invalid and >= 0
            ? throw new InvalidDataException($"entry {invalid + 1} is invalid")
            : OperatorIntent.Empty.Merge(content.Entries);
    }

    private string RenameRejectedFile()
    {
        try
        {
            File.Move(path, $"{path}.rejected", overwrite: true);
            return $"It was renamed to {Name}.rejected.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "The file cannot be renamed either.";
        }
    }

    // All saves that queued up while the disk was busy are completed by one write.
    private string? SaveLatest()
    {
        var intent = Volatile.Read(ref _latest);
        if (ReferenceEquals(intent, _saved))
            return null;

        try
        {
            var content = new IntentContent(Format, cluster, [.. intent.Entries.Values]);
            AtomicFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(content, IntentJson.Default.IntentContent));
            // If there is nothing to store, the write above served only to test that the folder is writable. Delete the file again, because
            // it contains the cluster's name and would be rejected if the cluster were renamed.
            if (intent.Entries.IsEmpty)
                File.Delete(path);
            (_saved, _isFailing) = (intent, false);
            problems.Clear("disk", path);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var text = $"Cannot write {path}: {error.Message.TrimEnd('.')}. This node loses recent operator commands when it restarts.";
            if (!_isFailing)
                LogFailure(_logger, text);
            _isFailing = true;
            problems.Raise("disk", path, text);
            return text;
        }
    }

    [LoggerMessage(LogLevel.Information, "{Variable} is not set: operator commands and bans are lost if all nodes stop")]
    private static partial void LogNoStateFolder(ILogger logger, string variable);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogFailure(ILogger logger, string problem);
}

internal sealed record IntentHeader(int Format);

internal sealed record IntentContent(int Format, string Cluster, IntentEntry[] Entries);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true)]
[JsonSerializable(typeof(IntentHeader))]
[JsonSerializable(typeof(IntentContent))]
internal sealed partial class IntentJson : JsonSerializerContext;
