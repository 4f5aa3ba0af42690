using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>What a path in a <see cref="NameList"/> stands for.</summary>
/// <param name="IsOwn">True if the file has the name without a rewrite, so that all keys of its entries apply.</param>
/// <param name="IsChecked">True if the written rules have already seen it, as a reading of the request's path.</param>
/// <param name="IsRoute">True for the path that follows the name of the fallback script.</param>
internal readonly record struct ResourceName(NameKind Kind, bool IsOwn = false, bool IsChecked = false, bool IsRoute = false);

/// <summary>The other paths of the resource that a loop is guarding. Its buffers are reused.</summary>
/// <param name="bufferSize">Exceeds the length of each path.</param>
internal sealed class NameList(int bufferSize)
{
    private readonly List<(ResourceName Name, int Length)> _names = [];
    private readonly List<byte[]> _buffers = [];

    public int Count => _names.Count;

    public ReadOnlySpan<byte> this[int index] => _buffers[index].AsSpan(0, _names[index].Length);

    public ResourceName Describe(int index) => _names[index].Name;

    public void Clear() => _names.Clear();

    /// <summary>Adds the concatenation of two parts. Returns false if it is too long.</summary>
    public bool TryAdd(ResourceName name, ReadOnlySpan<byte> start, ReadOnlySpan<byte> rest = default)
    {
        if (start.Length + rest.Length >= bufferSize)
            return false;
        if (_buffers.Count == Count)
            _buffers.Add(new byte[bufferSize]);
        start.CopyTo(_buffers[Count]);
        rest.CopyTo(_buffers[Count].AsSpan(start.Length));
        _names.Add((name, start.Length + rest.Length));
        return true;
    }
}
