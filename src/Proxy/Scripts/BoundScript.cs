using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Scripts.Library;

namespace HaActors.Proxy.Scripts;

/// <summary>One handler of a script on one loop, with what its configuration lets it reach. May be created on any thread.</summary>
internal sealed class BoundScript
{
    /// <exception cref="ListenException">The script's top level fails.</exception>
    public BoundScript(ScriptSettings settings, ScriptHandler handler, RuleKind kind, RuleEnvironment environment)
    {
        Settings = settings;
        Handler = handler;
        Kind = kind;
        Readings = environment.Readings;
        Workspace = environment.Layers.Get<ScriptWorkspace>();
        OnLoop = Workspace.Load(settings);
        var backends = MaySelectBackend(handler, kind) ? settings.Backends : [];
        Backends = new(settings, "backends", backends.Select(name => (name, environment.GetBackend(name))));
        Maps = new(settings, "maps", settings.Maps.Select(map => (map.Name, LoadMap(map))));
        Lists = new(settings, "lists", settings.Lists.Select(list => (list.Name, LoadList(list.Networks))));
        Keys = new(settings, "keys", settings.Keys.Select(key => (key.Name, new Digests([.. key.Secret]))));
        Counters = new(settings, "counters", settings.Counters.Select(each => (each.Name, environment.Rates.GetRates(settings, each))));
    }

    public ScriptSettings Settings { get; }

    public ScriptHandler Handler { get; }

    public RuleKind Kind { get; }

    public PathReadings Readings { get; }

    public ScriptWorkspace Workspace { get; }

    public LoopScript OnLoop { get; }

    public Declared<IRuleBackend> Backends { get; }

    /// <summary>Null for a downloaded one without a copy.</summary>
    public Declared<TextConverter?> Maps { get; }

    /// <inheritdoc cref="Maps"/>
    public Declared<AddressRanges[]?> Lists { get; }

    public Declared<Digests> Keys { get; }

    public Declared<RateTable> Counters { get; }

    public static bool MaySelectBackend(ScriptHandler handler, RuleKind kind) =>
        handler != ScriptHandler.OnLogin && kind is RuleKind.Request or RuleKind.Connection;

    private static TextConverter? LoadMap(ScriptMap map)
    {
        var converter = TextConverter.Parse($"map({map.File})");
        return map.IsDownloaded && DownloadedCondition.IsAbsent(ListUse.AbsenceOf(map.File)) ? null : converter;
    }

    private static AddressRanges[]? LoadList(NetworkList list)
    {
        AddressRanges[] parts = [.. list.Parts.Select(AddressRanges.Of), .. list.Downloads.Select(DownloadedCondition.ReadNetworks)];
        return list.Downloads.Any(DownloadedCondition.IsAbsent) ? null : parts;
    }
}

/// <summary>The entries of one key of a script, such as <c>maps</c>, by name.</summary>
internal sealed class Declared<T>(ScriptSettings script, string key, IEnumerable<(string Name, T Value)> entries)
{
    private readonly (string Name, T Value)[] _entries = [.. entries];

    /// <exception cref="LuaException">There is no such entry.</exception>
    public T Get(ReadOnlySpan<byte> name)
    {
        foreach (var entry in _entries)
        {
            if (Ascii.Equals(name, entry.Name))
                return entry.Value;
        }

        throw new LuaException($"\"{PrintableText.Truncate(Encoding.UTF8.GetString(name), 60)}\" is not in ha.scripts.{script.Name}.{key}");
    }
}
