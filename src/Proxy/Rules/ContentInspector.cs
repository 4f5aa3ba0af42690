using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Rules;

/// <summary>Determines how much of a client's data the connection rules need, and parses it for them. Used by one loop.</summary>
internal sealed class ContentInspector(HttpCondition.Content[] conditions, RequestHead head)
{
    private readonly PayloadCondition[] _payloads =
        [.. conditions.OfType<HttpCondition.Payload>().Select(test => new PayloadCondition(test))];

    private readonly bool _detectsHttp = conditions.Any(test => test is HttpCondition.FirstRequest);
    private readonly bool _parsesHttp = conditions.Any(test => test is HttpCondition.FirstRequest { Test: not null });

    /// <summary>True if more data could change the result of a condition.</summary>
    public bool NeedsMore(ReadOnlySpan<byte> content)
    {
        foreach (var payload in _payloads)
        {
            if (payload.Matches(content) is null)
                return true;
        }

        return _detectsHttp && HttpDetector.Read(content) == PrefaceState.Incomplete;
    }

    /// <summary>Returns false for a request that a server might accept, but that conditions cannot read.</summary>
    /// <param name="request">Null if the data is not an HTTP/1 request, or no condition reads it.</param>
    public bool TryParse(Span<byte> content, out RequestHead? request)
    {
        request = null;
        if (!_parsesHttp || HttpDetector.Read(content) != PrefaceState.Complete || content.StartsWith("PRI * HTTP/2.0\r\n\r\n"u8))
            return true;
        if (head.Parse(content) != HeadError.None)
            return false;
        (head.NormalizesPath, head.NormalizesHost) = (false, false);
        request = head;
        return true;
    }
}

/// <summary>Compares bytes at a fixed offset in a client's first data.</summary>
internal sealed class PayloadCondition(HttpCondition.Payload test) : CompiledCondition
{
    private readonly byte[][] _values = [.. test.Values.Select(value => Convert.FromHexString(value))];

    public override bool Evaluate(in MessageView message) => Matches(message.Preface.Content) == true;

    /// <summary>Returns null if the result depends on bytes that have not arrived.</summary>
    public bool? Matches(ReadOnlySpan<byte> content)
    {
        var bytes = content[Math.Min(test.Offset, content.Length)..];
        bool? result = false;
        foreach (var value in _values)
        {
            if (bytes.StartsWith(value))
                return true;
            if (value.AsSpan().StartsWith(bytes))
                result = null;
        }

        return result;
    }
}
