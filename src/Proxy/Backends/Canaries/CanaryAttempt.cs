using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Backends.Canaries;

/// <summary>
/// Reports the first attempt of a request to a <see cref="CanaryCounter"/>. A repeat must neither hide a failure nor bring the canaries
/// the requests that fail everywhere. Reused for successive requests on the loop's thread.
/// </summary>
internal sealed class CanaryAttempt
{
    private const int MaxPathLength = 80;

    private readonly byte[] _path = new byte[MaxPathLength];
    private CanaryCounter? _counter;
    private uint _class;
    private bool _isWrite;
    private int _length;

    /// <inheritdoc cref="CountedRequest.IsSticky"/>
    public bool IsSticky { get; set; }

    public void Begin(CanaryCounter counter, uint requestClass, bool isWrite, ReadOnlySpan<byte> method, ReadOnlySpan<byte> path)
    {
        _counter = counter;
        _class = requestClass;
        _isWrite = isWrite;
        _length = 0;
        Append(method);
        Append(" "u8);
        Append(path);
    }

    public void Cancel() => _counter = null;

    public static AttemptResult ResultOf(int status) => status switch
    {
        < 400 => AttemptResult.Good,
        _ when FailoverPolicy.IsFailure(status) => AttemptResult.Failed,
        _ => AttemptResult.Rejected,
    };

    public void End(bool isCanary, AttemptResult result, long milliseconds)
    {
        _counter?.Count(new CountedRequest(_class, _isWrite, IsSticky), _path.AsSpan(0, _length), isCanary, result, milliseconds);
        _counter = null;
    }

    private void Append(ReadOnlySpan<byte> text)
    {
        var part = text[..Math.Min(text.Length, MaxPathLength - _length)];
        part.CopyTo(_path.AsSpan(_length));
        _length += part.Length;
    }
}
