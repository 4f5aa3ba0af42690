using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config;

/// <summary>Computes the fingerprint by which nodes compare their configurations.</summary>
internal static partial class SharedConfig
{
    // Limits the size of the messages in which nodes exchange their keys. Keys whose paths are longer than this are compared as a group,
    // under their common prefix.
    private const int MaxPathLength = 250;

    // Only 16 bits of a secret's hash are shared with peers. That is enough to detect that two nodes have different secrets, but too few to
    // confirm a guessed secret.
    private const long SecretDigestMask = 0xffff;

    /// <summary>The configuration blocks that are specific to one machine.</summary>
    public static readonly string[] MachineBlocks = ["akka", "ha.node", "ha.cluster", "ha.admin", "ha.log"];

    /// <summary>
    /// The keys that nodes never compare: the machine-specific blocks, and other keys that usually differ between machines.
    /// </summary>
    private static readonly string[] AlwaysLocal =
    [
        .. MachineBlocks, "ha.vip-defaults.interface", "ha.vips.*.interface", "ha.track.*.interface",
        "ha.vip-defaults.unicast-peers", "ha.vips.*.unicast-peers", "ha.vip-defaults.handover-interface", "ha.vips.*.handover-interface",
    ];

    /// <summary>Reads <c>ha.node.local-keys</c>.</summary>
    public static ImmutableArray<string> ReadLocalKeys(Section node)
    {
        var keys = node.GetList("local-keys");
        foreach (var key in keys.Where(key => !KeyPattern().IsMatch(key.Text)))
            node.Reading.Fail(key, "must be the path of a key or block, such as ha.frontends.stats.bind; * stands for any one name");
        return [.. keys.Select(key => key.Text)];
    }

    /// <summary>
    /// Returns a predicate that tells whether a key path is local (may differ between nodes), according to the given node's file.
    /// </summary>
    public static Func<string, bool> LocalKeysOf(ConfigObject own)
    {
        var listed = ReadLocalKeys(new Section(new ConfigReadContext(), own, ReferenceConf.Tree).GetSection("ha").GetSection("node"));
        var patterns = AlwaysLocal.Concat(listed).Select(key => key.Split('.')).ToArray();
        return path => IsLocal(path.Split('[')[0], patterns);
    }

    /// <param name="localKeys">Paths that are left out, with everything below them.</param>
    public static ConfigFingerprint FingerprintOf(
        IEnumerable<WrittenValue> written, ServiceSettings settings, ImmutableArray<string> localKeys)
    {
        var local = AlwaysLocal.Concat(localKeys).Select(key => key.Split('.')).ToArray();
        var orders = ConfigChanges.OrderedBlocks(settings).Where(block => block.Names.Skip(1).Any())
            .Select(block => new WrittenValue($"{block.Path}.(order)", string.Join(' ', block.Names), ""));
        // Compare certificates by their host names, not their content, because each node loads renewed certificates at its own time,
        // without a reload.
        var names = TlsCertificate.ListFileBased(settings).ToLookup(each => each.Fingerprint, each => string.Join(' ', each.Names));
        written = written.Select(value => names.Contains(value.Value) ? value with { Value = names[value.Value].First() } : value);
        var values = written.Concat(orders).Where(value => !IsLocal(KeyOf(value), local)).ToList();
        var digests = values.Zip(Secrets.Hide(values), (value, shown) => (Value: value, IsSecret: value.Value != shown.Value))
            .GroupBy(each => KeyOf(each.Value))
            .Select(key => new KeyDigest(
                key.Key,
                DigestOf(key.Select(each => $"{each.Value.Path}={each.Value.Value}"))
                    & (key.Any(each => each.IsSecret) ? SecretDigestMask : -1)))
            .OrderBy(key => key.Path, StringComparer.Ordinal)
            .ToImmutableArray();
        return new ConfigFingerprint($"{DigestOf(digests.Select(key => $"{key.Digest:x}")):x16}", digests);
    }

    private static string KeyOf(WrittenValue value) =>
        value.Path.Split('[')[0] is var key && key.Length > MaxPathLength ? key[..MaxPathLength] : key;

    private static bool IsLocal(string key, string[][] patterns)
    {
        var names = key.Split('.');
        return Array.Exists(patterns, pattern => pattern.Length <= names.Length && Matches(pattern));

        bool Matches(string[] pattern)
        {
            for (var i = 0; i < pattern.Length; i++)
            {
                if (pattern[i] != "*" && pattern[i] != names[i])
                    return false;
            }

            return true;
        }
    }

    private static long DigestOf(IEnumerable<string> lines) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', lines))));

    [GeneratedRegex(@"^ha(\.([\w-]+|\*))+\z")]
    private static partial Regex KeyPattern();
}
