using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Discovery;
using HaActors.Net.Native;
using HaActors.Net.Status;

namespace HaActors.Host.State;

/// <summary>Stores the discovered servers, so that a node that restarts while a source is unavailable still has its last list.</summary>
internal sealed class DiscoveryFile(string path, DiscoveredServers lists, NodeProblems problems)
{
    private const int Version = 1;
    private const string ProblemKind = "discovery-file";

    // Combines frequent changes into one write.
    private static readonly TimeSpan SaveDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _writing = new();
    private bool _isSavePending;

    /// <summary>Loads the file in the state folder, if there is one, and keeps it up to date.</summary>
    public static DiscoveredServers Open(NodeProblems problems)
    {
        var lists = new DiscoveredServers();
        if (StateFolder.PathOf("discovery.json") is { } stored)
        {
            var file = new DiscoveryFile(stored, lists, problems);
            file.Load();
            lists.Changed += () => _ = file.SaveSoonAsync();
        }

        return lists;
    }

    public void Load() => TryAccessFile("read", () =>
    {
        if (!File.Exists(path))
            return;
        var stored = JsonSerializer.Deserialize(File.ReadAllText(path), DiscoveryJson.Default.StoredDiscovery);
        if (stored is not { Version: Version } || !Array.TrueForAll(stored.Lists, list => list?.IsValid() == true))
            throw new JsonException($"The file is not valid for format version {Version}.");
        foreach (var list in stored.Lists)
            lists.Set(list);
    });

    public void Save() => TryAccessFile("write", () =>
    {
        lock (_writing)
        {
            Volatile.Write(ref _isSavePending, false);
            var stored = new StoredDiscovery(Version, [.. lists.All]);
            AtomicFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(stored, DiscoveryJson.Default.StoredDiscovery));
        }
    });

    private async Task SaveSoonAsync()
    {
        if (Interlocked.Exchange(ref _isSavePending, true))
            return;
        await Task.Delay(SaveDelay);
        Save();
    }

    private void TryAccessFile(string verb, Action access)
    {
        try
        {
            access();
            problems.Clear(ProblemKind, path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            problems.Raise(ProblemKind, path, $"Cannot {verb} {path}, which keeps discovered servers across restarts: {e.Message}");
        }
    }
}

internal sealed record StoredDiscovery(int Version, DiscoveredList[] Lists);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredDiscovery))]
internal sealed partial class DiscoveryJson : JsonSerializerContext;
