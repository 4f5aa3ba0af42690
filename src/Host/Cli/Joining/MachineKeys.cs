using System.Net;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Import.Review;

namespace HaActors.Host.Cli.Joining;

/// <summary>Adapts the local keys that a new node copies from the inviting one, such as the names of interfaces.</summary>
/// <param name="cluster">The configuration with the inviting node's local keys.</param>
/// <param name="link">The interface of the new node.</param>
/// <param name="old">The comparison with this machine's old files, or null.</param>
internal sealed class MachineKeys(ConfigObject cluster, Interfaces interfaces, string link, MeaningComparison? old)
{
    // A null value leaves the key out.
    private readonly List<(string[] Path, ConfigValue? Value)> _changes = [];
    private readonly Dictionary<string, string> _renamed = [];

    public string Adapt(string nodeFile)
    {
        AdaptVips();
        AdaptOtherInterfaces();
        KeepOwnValues();
        var source = ConfigLoader.FromText("node.conf", nodeFile);
        if (_changes.Count == 0 || ConfigTree.Parse(source, []) is not { } copied)
            return nodeFile;

        var lines = _changes.Where(change => change.Value is not null)
            .Select(change => $"{string.Join('.', change.Path)} = {Format(change.Value!)}\n");
        return SourceText.Write(copied, source, IsOmitted) + string.Concat(lines);

        bool IsOmitted(string[] path) => copied.Find(path) is ConfigObject { Fields.IsEmpty: false } block
            ? block.Fields.All(field => IsOmitted([.. path, field.Key]))
            : _changes.Exists(change => change.Path.SequenceEqual(path));
    }

    private static string Format(ConfigValue value)
    {
        var items = string.Join(", ", ConfigValues.ItemsOf(value).Select(HoconText.Quote));
        return value is ConfigList ? $"[{items}]" : items;
    }

    private IEnumerable<string> NamesOf(string kind) => ConfigValues.KeysOf(cluster.Find(["ha", kind]));

    private void AdaptVips()
    {
        var inherited = cluster.Find(["ha", "vip-defaults", "interface"]);
        foreach (var name in NamesOf("vips"))
        {
            string[] path = ["ha", "vips", name, "interface"];
            if ((cluster.Find(path) ?? inherited) is not ConfigScalar { Text.Length: > 0 } written)
                continue;
            var own = FindOldInterface("vips", name) ?? FindBySubnet(name, written.Text) ?? written.Text;
            _renamed[written.Text] = own;
            if (own == link && inherited is null)
                _changes.Add((path, null));
            else if (own != written.Text)
                _changes.Add((path, written with { Text = own }));
        }
    }

    private void AdaptOtherInterfaces()
    {
        Rename(["ha", "vip-defaults", "interface"], known: null);
        foreach (var name in NamesOf("track"))
            Rename(["ha", "track", name, "interface"], FindOldInterface("track", name));

        void Rename(string[] path, string? known)
        {
            if (cluster.Find(path) is ConfigScalar written && (known ?? _renamed.GetValueOrDefault(written.Text)) is { } own
                && own != written.Text)
            {
                _changes.Add((path, written with { Text = own }));
            }
        }
    }

    /// <summary>A key in <c>ha.node.local-keys</c> keeps the value that it had on this machine.</summary>
    private void KeepOwnValues()
    {
        var local = LocalKeys.Of(cluster);
        var labels = NamesOf("vips")
            .Select(name => new Difference(["ha", "vips", name, "labels"], old?.FindOldEntry("vips", name)?.Find("labels"), null));
        foreach (var difference in labels.Concat(old?.FindDifferences() ?? []))
        {
            if (difference.Old is ConfigScalar or ConfigList && local.Contains(difference.Path))
                _changes.Add((difference.Path, difference.Old));
        }
    }

    private string? FindOldInterface(string kind, string name) =>
        old?.FindOldEntry(kind, name)?.Find("interface") is ConfigScalar { Text: var used } && interfaces.Has(used) ? used : null;

    /// <summary>Returns the only interface in the VIP's subnet. An interface with the written name and no address stays in use.</summary>
    private string? FindBySubnet(string vip, string written)
    {
        if (ConfigValues.ItemsOf(cluster.Find(["ha", "vips", vip, "addresses"])) is not [var first, ..]
            || !IPAddress.TryParse(first.Split('/')[0], out var address)
            || (interfaces.Has(written) && !interfaces.AddressesOf(written, address.AddressFamily).Any()))
        {
            return null;
        }

        var near = interfaces.ByName.Where(each => each.Value.Any(own => !own.Address.Equals(address) && Subnets.Contains(own, address)));
        return near.ToList() is [var only] ? only.Key : null;
    }
}
