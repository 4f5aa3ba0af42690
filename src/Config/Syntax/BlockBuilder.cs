namespace HaActors.Config.Syntax;

/// <summary>Builds a block that stands for a short form. Generated values have the origin's path and line, so errors point there.</summary>
internal sealed class BlockBuilder(ConfigValue origin)
{
    private readonly OrderedDictionary<string, ConfigValue> _fields = [];

    public static ConfigScalar Derive(ConfigValue origin, string text) => new(origin.Path, origin.Source, text);

    /// <summary>Merges blocks recursively. Any other value of <paramref name="over"/> wins.</summary>
    public static ConfigValue? Merge(ConfigValue? under, ConfigValue? over)
    {
        if (under is not ConfigObject lower || over is not ConfigObject upper)
            return over ?? under;
        var merged = From(upper with { Fields = lower.Fields });
        foreach (var (key, value) in upper.Fields)
            merged.Set(key, Merge(merged.Find(key), value));
        return merged.Build();
    }

    public static BlockBuilder From(ConfigObject block)
    {
        var builder = new BlockBuilder(block);
        foreach (var (key, value) in block.Fields)
            builder.Set(key, value);
        return builder;
    }

    public ConfigValue? Find(string key) => _fields.GetValueOrDefault(key);

    /// <summary>Does nothing if the value is null.</summary>
    public BlockBuilder Set(string key, ConfigValue? value)
    {
        if (value is not null)
            _fields[key] = value;
        return this;
    }

    public BlockBuilder Set(string key, string text) => Set(key, Derive(origin, text));

    public BlockBuilder Set(string key, BlockBuilder block) => Set(key, block.Build());

    public BlockBuilder SetList(string key, IEnumerable<ConfigValue> items) =>
        Set(key, new ConfigList(origin.Path, origin.Source, [.. items]));

    public ConfigObject Build() => new(origin.Path, origin.Source, [.. _fields]);
}
