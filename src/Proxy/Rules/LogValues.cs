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

    public bool IsEmpty => _values.Length == 0;

    /// <summary>Writes each value after a separator.</summary>
    /// <param name="message">A request after all rules, or a connection.</param>
    public void Write(scoped ref HeadWriter writer, scoped in MessageView message)
    {
        foreach (var (text, scope, isHeader) in _values)
        {
            var value = new HeadWriter(environment.ActionBuffer);
            // A log has the headers that the client sent.
            if (message.State is not null || scope <= ValueScope.Tls)
                text.Write(ref value, isHeader ? message.State!.ViewRequest(isFinal: false) : message);
            writer.Add(RequestLogText.Separator);
            writer.Add(value.Written[..Math.Min(value.Length, RequestDetails.MaxValueLength)]);
        }
    }
}
