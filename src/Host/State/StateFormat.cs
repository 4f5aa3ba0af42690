namespace HaActors.Host.State;

/// <summary>Converts the value of a <see cref="StateFile{T}"/> to and from bytes that include a format version.</summary>
internal abstract class StateFormat<T>
    where T : class
{
    /// <summary>What the file holds, as a plural noun for messages, such as "bans".</summary>
    public abstract string Content { get; }

    public abstract byte[] Encode(T value);

    /// <exception cref="InvalidDataException">The content is damaged or has another version.</exception>
    /// <exception cref="System.Text.Json.JsonException">The content is damaged.</exception>
    public abstract T Decode(byte[] bytes);

    /// <summary>Returns the usable part of content that <see cref="Decode"/> has rejected, or null.</summary>
    public virtual T? Salvage(byte[] bytes) => null;

    /// <summary>False for a value that is represented by the absence of the file.</summary>
    public virtual bool NeedsFile(T value) => true;

    protected static void RequireVersion(int? found, int supported)
    {
        if (found != supported)
            throw new InvalidDataException($"it has format {found ?? 0}, and this release reads format {supported}");
    }

    /// <param name="isValid">Receives null for a null in the file.</param>
    protected static TEntry[] RequireValid<TEntry>(TEntry[] entries, Func<TEntry?, bool> isValid)
    {
        var invalid = Array.FindIndex(entries, entry => !isValid(entry));
        return invalid < 0 ? entries : throw new InvalidDataException($"entry {invalid + 1} is invalid");
    }
}
