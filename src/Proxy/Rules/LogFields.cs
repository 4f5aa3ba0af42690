using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>Evaluates the <c>log-fields</c> of a site or path on the loop, when a request ends.</summary>
internal sealed class LogFields(ImmutableArray<LogFieldSettings> settings, RuleEnvironment environment)
{
    private readonly (string Name, LoggedText Text)[] _fields = [.. settings.Select(each => (each.Name, new LoggedText(each.Template)))];

    /// <param name="request">After all rules.</param>
    public void AddTo(RequestLogText log, scoped in MessageView request)
    {
        var writer = new HeadWriter(stackalloc byte[SiteFields.MaxLength]);
        foreach (var (name, text) in _fields)
        {
            writer.AddLatin1(name);
            writer.Add(RequestLogText.Separator);
            text.Write(ref writer, request, environment);
            writer.Add(RequestLogText.Separator);
        }

        log.AddFields(writer.Written);
    }
}
