using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Backends;

/// <summary>A backend's <c>stick</c>, compiled for one loop. It also learns sessions from responses. Allocates nothing.</summary>
internal sealed class StickRule(StickSettings settings, RuleEnvironment environment)
{
    private readonly CompiledCondition? _when = settings.When is null ? null : CompiledCondition.Compile(settings.When, environment);

    /// <summary>The cookie's name, or the header's in lower case.</summary>
    public byte[] Name { get; } =
        Encoding.ASCII.GetBytes(settings.On == StickKey.Header ? settings.Name.ToLowerInvariant() : settings.Name);

    /// <summary>Null unless the key is a text.</summary>
    public TextKey? Key { get; } = settings.On == StickKey.Text ? new TextKey(settings.Name) : null;

    public bool Applies(in MessageView message) => _when is null || _when.Evaluate(message);

    /// <summary>Stores each value that a response sets. Call it before the client can receive the response.</summary>
    public void Learn(LoopServer server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (!settings.Learns)
            return;
        Span<byte> key = stackalloc byte[KeyHash.MaxTextLength];
        foreach (ref readonly var field in head.Fields)
        {
            var value = ReadSetValue(bytes, field);
            if (value.IsEmpty)
                continue;
            KeyHash.Of(value).Write(key);
            server.Backend.StoreStickEntry(key, server);
        }
    }

    private ReadOnlySpan<byte> ReadSetValue(ReadOnlySpan<byte> bytes, scoped in HeadField field)
    {
        var line = bytes.Slice(field.ValueStart, field.ValueLength);
        if (settings.On == StickKey.Header)
            return MessageHead.IsNamed(bytes, field, Name) ? HeaderItems.GetLastItem(line) : default;
        if (field.Name != FieldName.SetCookie || !Cookies.TryReadNext(ref line, out var pair))
            return default;
        // RFC 6265 section 5.2: browsers remove the spaces around the name and the value.
        var equals = pair.IndexOf((byte)'=');
        return equals > 0 && HeadSyntax.Trim(pair[..equals]).SequenceEqual(Name) ? HeadSyntax.Trim(pair[(equals + 1)..]) : default;
    }
}
