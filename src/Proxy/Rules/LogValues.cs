using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>Evaluates the <see cref="LogFormat.Values"/> of a format on the loop, when a request or connection ends.</summary>
internal sealed class LogValues(LogFormat format, RuleEnvironment environment)
{
    private readonly (TextFormat Text, ValueScope Scope, bool IsHeader)[] _values =
    [
        .. from text in format.Values.Select(each => TextFormat.Parse(each))
           select (text, text.Scope, text.Values.Any(value => value.Kind is ValueKind.Header or ValueKind.FullHeader)),
    ];

    private readonly byte[] _buffer = new byte[format.Values.Count * (RequestDetails.MaxValueLength + 1)];
    private int _length;
    private long? _connection;

    public bool IsEmpty => _values.Length == 0;

    /// <summary>Like <see cref="Read"/>. The values of the last connection are kept, because they end with its socket.</summary>
    public ReadOnlySpan<byte> ReadConnection(IRuleClient client)
    {
        if (!IsEmpty && _connection != client.Id)
            Read(new MessageView(default, null!, null, 0, client, null));
        _connection = client.Id;
        return _buffer.AsSpan(0, _length);
    }

    /// <summary>Returns each value after a separator. The result is valid until the next call.</summary>
    /// <param name="message">A request after all rules, or a connection.</param>
    public ReadOnlySpan<byte> Read(scoped in MessageView message)
    {
        var writer = new HeadWriter(_buffer);
        foreach (var (text, scope, isHeader) in _values)
        {
            var value = new HeadWriter(environment.ActionBuffer);
            // A log has the headers that the client sent.
            if (message.State is not null || scope <= ValueScope.Tls)
                text.Write(ref value, isHeader ? message.State!.ViewRequest(isFinal: false) : message);
            writer.Add(RequestLogText.Separator);
            writer.Add(value.Written[..Math.Min(value.Length, RequestDetails.MaxValueLength)]);
        }

        (_length, _connection) = (writer.Length, null);
        return _buffer.AsSpan(0, _length);
    }
}
