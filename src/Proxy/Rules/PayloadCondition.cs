using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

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
