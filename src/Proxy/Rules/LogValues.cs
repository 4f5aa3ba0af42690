using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>Evaluates the <see cref="LogFormat.Values"/> of a format on the loop, when a request or connection ends.</summary>
internal sealed class LogValues(LogFormat format, RuleEnvironment environment)
{
    private readonly LoggedText[] _values = [.. format.Values.Select(each => new LoggedText(each))];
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
        foreach (var text in _values)
        {
            writer.Add(RequestLogText.Separator);
            text.Write(ref writer, message, environment);
        }

        (_length, _connection) = (writer.Length, null);
        return _buffer.AsSpan(0, _length);
    }
}

/// <summary>A text with request values in a log.</summary>
internal sealed class LoggedText
{
    private readonly TextFormat _text;
    private readonly ValueScope _scope;
    private readonly bool _readsHeader;

    public LoggedText(string template)
    {
        _text = TextFormat.Parse(template);
        _scope = _text.Scope;
        _readsHeader = _text.Values.Any(value => value.Kind is ValueKind.Header or ValueKind.FullHeader);
    }

    /// <summary>Writes at most <see cref="RequestDetails.MaxValueLength"/> bytes, without a separator.</summary>
    /// <param name="message">A request after all rules, or a connection.</param>
    public void Write(scoped ref HeadWriter writer, scoped in MessageView message, RuleEnvironment environment)
    {
        var value = new HeadWriter(environment.ActionBuffer);
        // A log has the headers that the client sent, and those that logins have set.
        if (message.State is not null || _scope <= ValueScope.Tls)
            _text.Write(ref value, _readsHeader ? message.State!.ViewRequest(isFinal: false) : message);
        RequestDetails.AddValue(ref writer, value.Written);
    }
}
