using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Gives the validators access to the configuration and collects their errors.</summary>
internal sealed class ConfigValidationContext(HostSettings settings, ConfigObject root, ConfigReadContext reading, Interfaces interfaces)
{
    private readonly HashSet<string> _invalidPaths = [.. reading.Errors.Select(e => e.Path)];
    private readonly HashSet<(string Path, string Rule)> _shared = [];
    private HashSet<string>? _backendNames;

    public HostSettings Settings => settings;

    public NodeConfiguration Services => settings.Services;

    /// <summary>The interfaces of the target machine.</summary>
    public Interfaces Interfaces => interfaces;

    /// <summary>
    /// Whether the key's value was valid on its own. An invalid value has been replaced by a placeholder, which must not be validated
    /// further.
    /// </summary>
    public bool IsValid(string path) => !_invalidPaths.Contains(path);

    /// <summary>Whether the key is set directly, not inherited from defaults.</summary>
    public bool IsSetExplicitly(string path) => FindValueOrParent(path).Path == path;

    /// <summary>Like <see cref="IsSetExplicitly"/>, but also true if the entry has the key from its service.</summary>
    public bool IsWrittenInEntry(string path) => root.Find(path.Split('.')) is not null;

    /// <summary>
    /// Reports an invalid value at its source. A value from a block of defaults is reported once, however many entries inherit it.
    /// </summary>
    public void Fail(string path, string value, string rule)
    {
        if (SharedValue(path) is not { } shared)
            FailAtPath(path, value, rule);
        else if (IsValid(path) && IsValid(shared.Path) && _shared.Add((shared.Path, rule)))
            reading.Fail(shared.Path, value, $"{rule} (inherited by {path})", shared.Source);
    }

    /// <summary>Reports a value under the key of the site or service from which it was generated.</summary>
    public void FailAtOrigin(string path, string value, string rule)
    {
        var origin = FindValueOrParent(path);
        reading.Fail(origin.Path, value, rule, origin.Source);
    }

    /// <summary>Reports an error if the key is set directly.</summary>
    public void RejectIfSet(string path, string rule)
    {
        if (FindValueOrParent(path) is var value && value.Path == path && IsValid(path))
            reading.Fail(value, rule);
    }

    /// <summary>Reports an error if a backend has the key from the <c>backend</c> block of its service.</summary>
    public void RejectIfSetInService(string backendPath, string key, string rule)
    {
        var value = FindValueOrParent($"{backendPath}.{key}");
        if (value.Path.Split('.') is ["ha", "services", _, "backend", var written] && written == key)
            reading.Fail(value, rule);
    }

    /// <summary>The key's effective value as written, or empty if it is not a scalar.</summary>
    public string TextOf(string path) => (reading.EffectiveValue(path) as ConfigScalar)?.Text ?? "";

    /// <summary>Whether a list has an item, valid or not.</summary>
    public bool HasItems(string path) =>
        (root.Find(path.Split('.')) ?? reading.EffectiveValue(path)) is ConfigList { Items.IsEmpty: false } or ConfigScalar;

    /// <summary>Reports every item that has the same key as an earlier one.</summary>
    /// <param name="rule">Builds the message from the path of the earlier item.</param>
    public void MustBeUnique<T>(IEnumerable<(T Key, string Path, string Value)> items, Func<string, string> rule) where T : notnull
    {
        var seen = new Dictionary<T, string>();
        foreach (var (key, path, value) in items.Where(i => IsValid(i.Path)))
        {
            if (!seen.TryAdd(key, path))
                FailAtPath(path, value, rule(seen[key]));
        }
    }

    public void MustBeBackend(string path, string name) => MustBeOneOf(
        _backendNames ??= [.. Services.Backends.Select(backend => backend.Name), .. reading.OmittedBackends], path, name, "a backend");

    /// <param name="kind">The kind of object, with its article, such as "a backend".</param>
    public void MustBeOneOf(IEnumerable<string> known, string path, string name, string kind)
    {
        if (known.Contains(name))
            return;
        var nearest = Names.FindMostSimilar(name, known);
        Fail(path, name, $"must be the name of {kind}" + (nearest is null ? "" : $"; did you mean {nearest}?"));
    }

    private void FailAtPath(string path, string value, string rule)
    {
        if (IsValid(path))
            reading.Fail(path, value, rule, FindValueOrParent(path).Source);
    }

    /// <summary>The value that a key inherits from the operator's defaults, or null if it inherits none.</summary>
    private ConfigValue? SharedValue(string path) =>
        reading.EffectiveValue(path) is { } found && found.Path != path && ReferenceEquals(FindValueOrParent(found.Path), found)
            ? found
            : null;

    /// <summary>Returns the value of a key or, if the key is not set, the nearest enclosing block that exists.</summary>
    private ConfigValue FindValueOrParent(string path)
    {
        ConfigValue at = root;
        foreach (var key in path.Split('.'))
        {
            if ((at as ConfigObject)?.Find(key) is not { } next)
                break;
            at = next;
        }

        return at;
    }
}
