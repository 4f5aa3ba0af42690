namespace HaActors.Net.Files;

/// <summary>
/// The content of the files that some code has read through <see cref="InputFile"/>. The same code can then run again without access to the
/// files, in another process or after they have changed.
/// </summary>
/// <param name="Contents">By path.</param>
public sealed record FileSnapshot(Dictionary<string, byte[]> Contents)
{
    [ThreadStatic]
    private static FileSnapshot? _recording;

    [ThreadStatic]
    private static FileSnapshot? _replaying;

    [ThreadStatic]
    private static Func<string, Func<byte[]>, byte[]>? _load;

    public static FileSnapshot Empty => new([]);

    /// <summary>Runs an action and returns the files that it has read on this thread.</summary>
    /// <param name="load">Gets the path of each file, and runs the function that reads it. Null to read on this thread.</param>
    public static FileSnapshot Record(Action read, Func<string, Func<byte[]>, byte[]>? load = null)
    {
        _load = load;
        var snapshot = _recording = Empty;
        try
        {
            read();
            return snapshot;
        }
        finally
        {
            _recording = null;
            _load = null;
        }
    }

    /// <summary>Runs an action that can read only the files of this snapshot.</summary>
    public void Replay(Action read)
    {
        _replaying = this;
        try
        {
            read();
        }
        finally
        {
            _replaying = null;
        }
    }

    /// <summary>Returns a file's recorded content during a replay, otherwise null.</summary>
    /// <exception cref="InputFileException">The file was not recorded.</exception>
    public static byte[]? Find(string file) => _replaying is null
        ? null
        : _replaying.Contents.GetValueOrDefault(file) ?? throw new InputFileException(file, "the node has not supplied the file");

    /// <summary>Like <see cref="Find"/>, but also null for a file that was not recorded. Counts as reading the file.</summary>
    public static byte[]? FindIfRecorded(string file)
    {
        var content = _replaying?.Contents.GetValueOrDefault(file);
        if (content is not null)
            Add(file, content);
        return content;
    }

    /// <summary>Reads a file in the way that the current recording requires.</summary>
    public static byte[] Load(string file, Func<byte[]> read) => _load is null ? read() : _load(file, read);

    /// <summary>Adds a file to the current recording, if there is one.</summary>
    public static void Add(string file, byte[] content) => _recording?.Contents[file] = content;
}
