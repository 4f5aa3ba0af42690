using System.Security.Cryptography;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;

namespace HaActors.Proxy;

/// <summary>What a compiled part depends on besides its own settings.</summary>
/// <param name="Files">The hash of each file that it has read, by path.</param>
/// <param name="Backends">The backends that it refers to.</param>
internal sealed record PartInputs(Dictionary<string, string> Files, HashSet<string> Backends);

/// <summary>
/// A configuration while it is being compiled. It records what each part reads, so a part is reused exactly if none of that has changed.
/// Compiling changes nothing that sessions use. Used by one thread, which is not a loop's.
/// </summary>
internal sealed class Compilation
{
    private readonly Dictionary<string, string> _hashes = [];
    private HashSet<string> _resolved = [];

    public SettingsComparer Comparer { get; } = new();

    public Dictionary<string, CompiledBackend> Backends { get; } = [];

    /// <summary>The backends that are added, changed or removed.</summary>
    public HashSet<string> Replaced { get; } = [];

    /// <summary>The changes to shared state that follow once everything has compiled.</summary>
    public List<Action> Commits { get; } = [];

    public LoopBackend Resolve(string backend, EventLoop loop)
    {
        _resolved.Add(backend);
        return Backends.GetValueOrDefault(backend)?.Loops[loop.Index] ?? new LoopBackend(loop, backend);
    }

    public PartInputs Run(Action compile)
    {
        _resolved = [];
        return new PartInputs(FileSnapshot.Record(compile).Contents.Keys.ToDictionary(file => file, HashOf), _resolved);
    }

    public bool IsUnchanged(PartInputs inputs) =>
        !Replaced.Overlaps(inputs.Backends) && inputs.Files.All(file => HashOf(file.Key) == file.Value);

    /// <summary>Returns the backends that a part refers to, directly or through other backends.</summary>
    public HashSet<CompiledBackend> FindReachable(PartInputs inputs)
    {
        HashSet<CompiledBackend> found = [];
        for (Queue<string> open = new(inputs.Backends); open.TryDequeue(out var name);)
        {
            if (!Backends.TryGetValue(name, out var backend) || !found.Add(backend))
                continue;
            foreach (var next in backend.Inputs.Backends)
                open.Enqueue(next);
        }

        return found;
    }

    // Empty if the file cannot be read. Compiling the part then reports the reason.
    private string HashOf(string file)
    {
        try
        {
            return _hashes.TryGetValue(file, out var known)
                ? known
                : _hashes[file] = Convert.ToHexString(SHA256.HashData(InputFile.ReadBytes(file, InputFile.MaxBytes)));
        }
        catch (InputFileException)
        {
            return "";
        }
    }
}
