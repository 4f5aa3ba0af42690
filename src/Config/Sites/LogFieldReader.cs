using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Log;

namespace HaActors.Config.Sites;

/// <summary>Reads the <c>log-fields</c> of a site or path.</summary>
internal static partial class LogFieldReader
{
    /// <param name="block">With the inherited fields.</param>
    public static ImmutableArray<LogFieldSettings> Read(ConfigObject? block, ConfigReadContext reading)
    {
        var fields = ImmutableArray.CreateBuilder<LogFieldSettings>();
        foreach (var (name, value) in block?.Fields ?? [])
        {
            if (!NamePattern().IsMatch(name))
                reading.Fail(value.Path, name, "must be a name of up to 32 letters, digits, hyphens and underscores", value.Source);
            else if (LogFormat.JsonFields.Any(field => field.Name == name))
                reading.Fail(value.Path, name, "is a field that the log has already; choose another name", value.Source);
            else if (value is not ConfigScalar written)
                reading.Fail(value, "must be a text, as in log-fields { customer = \"%[jwt(customer)]\" }");
            else if (written.Text.Length > 0 && Validate(AclReader.WithoutSkippedFiles(reading, written), reading) is { } text)
                fields.Add(new LogFieldSettings(name, text));
        }

        if (fields.Count > LogFieldSettings.MaxCount)
            reading.Fail(block!, $"must have at most {LogFieldSettings.MaxCount} fields");
        return fields.ToImmutable();
    }

    private static string? Validate(ConfigScalar text, ConfigReadContext reading) =>
        AclReader.Parse(reading, text, _ => (ActionSyntax.ForBackend with { Kind = RuleKind.Response }).ValidateTemplate(text.Text));

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,32}\z")]
    private static partial Regex NamePattern();
}
