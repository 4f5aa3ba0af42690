using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>The defaults of all keys, from the embedded hocon/reference.conf.</summary>
internal static class ReferenceConf
{
    private const string Resource = "HaActors.reference.conf";

    private const string Name = "reference.conf:";

    public static string Text { get; } = ReadResource();

    /// <summary>True if the value comes from reference.conf rather than from the operator.</summary>
    public static bool IsDefault(ConfigValue? value) => value?.Source.StartsWith(Name, StringComparison.Ordinal) == true;

    public static ConfigObject Tree { get; } = Parse();

    private static string ReadResource()
    {
        using var reader = new StreamReader(typeof(ReferenceConf).Assembly.GetManifestResourceStream(Resource)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    private static ConfigObject Parse()
    {
        var errors = new List<ConfigError>();
        var lines = Enumerable.Range(1, Text.Split('\n').Length).Select(n => $"{Name}{n}");
        return ConfigTree.Parse(new ConfigText(Text, [.. lines], []), errors)
            ?? throw new InvalidOperationException(string.Join("; ", errors));
    }
}
