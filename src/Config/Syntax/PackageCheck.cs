using HaActors.Embedded.HoconText;

namespace HaActors.Config.Syntax;

/// <summary>
/// Keeps a build with the Hocon package from changing the meaning of a file. Version 2.0.4 misreads several valid constructs without an
/// error; for example, <c>+=</c> in a copied block drops the earlier items. Its result must therefore equal that of our parser.
/// </summary>
internal static class PackageCheck
{
    private const string Advice =
        "write it without +=, substitutions, triple quotes and JSON includes, or use a build without HaHocon=nuget";

    /// <summary>Names the first value that differs, but not its text, which may be a secret. Returns null if the trees are equal.</summary>
    public static ConfigError? FindError(ObjectNode expected, ConfigObject actual) => FindDifference(expected, actual) is { } value
        ? new ConfigError(value.Path, null, $"the Hocon package misreads this value: {Advice}", value.Source)
        : null;

    /// <summary>Omits the exception's message, which may quote a secret.</summary>
    public static ConfigError DescribeFailure(Exception failure, ConfigText text) =>
        new("", null, $"the Hocon package fails on this valid file with {failure.GetType().Name}: {Advice}", text.Lines.FirstOrDefault(""));

    private static ConfigValue? FindDifference(Node expected, ConfigValue actual)
    {
        switch (expected, actual)
        {
            case (ScalarNode scalar, ConfigScalar read):
                var text = scalar.Kind == ScalarKind.Null ? "" : scalar.Text;
                return text == read.Text ? null : actual;
            case (ArrayNode list, ConfigList read) when list.Items.Count == read.Items.Length:
                return FindFirstDifference(list.Items, read.Items);
            case (ObjectNode block, ConfigObject read):
                // Null unsets a key. The order counts: it is that of servers and of path patterns.
                var fields = block.Fields.Where(field => field.Value is not ScalarNode { Kind: ScalarKind.Null }).ToList();
                if (!fields.Select(field => field.Key).SequenceEqual(read.Fields.Select(field => field.Key)))
                    return actual;
                return FindFirstDifference(fields.Select(field => field.Value), read.Fields.Select(field => field.Value));
            default:
                return actual;
        }
    }

    private static ConfigValue? FindFirstDifference(IEnumerable<Node> expected, IEnumerable<ConfigValue> actual) =>
        expected.Zip(actual, FindDifference).FirstOrDefault(difference => difference is not null);
}
