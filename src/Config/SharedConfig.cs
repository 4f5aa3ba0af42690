using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config;

/// <summary>Computes the fingerprint by which nodes compare their configurations.</summary>
internal static class SharedConfig
{
    /// <summary>The pseudo key under which the order of a block's entries is compared.</summary>
    public const string OrderKey = "(order)";

    // Limits the size of the messages in which nodes exchange their keys. Keys whose paths are longer than this are compared as a group,
    // under their common prefix.
    private const int MaxPathLength = 250;

    // Only 16 bits of a secret's hash are shared with peers. That is enough to detect that two nodes have different secrets, but too few to
    // confirm a guessed secret.
    private const long SecretDigestMask = 0xffff;

    /// <param name="isLocal">Selects the paths that are left out.</param>
    public static ConfigFingerprint FingerprintOf(IEnumerable<WrittenValue> written, NodeConfiguration settings, Func<string, bool> isLocal)
    {
        var orders = ConfigChanges.OrderedBlocks(settings).Where(block => block.Names.Skip(1).Any())
            .Select(block => new WrittenValue($"{block.Path}.{OrderKey}", string.Join(' ', block.Names), ""));
        // Compare certificates by their host names, not their content, because each node loads renewed certificates at its own time,
        // without a reload.
        var names = TlsCertificate.ListProxied(settings).ToLookup(each => each.Fingerprint, each => string.Join(' ', each.Names));
        written = written.Select(value => names.Contains(value.Value) ? value with { Value = names[value.Value].First() } : value);
        var values = written.Concat(orders).Where(value => !isLocal(value.Path)).ToList();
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

    /// <summary>Returns <see cref="ConfigFingerprint.Access"/>.</summary>
    public static string DigestAccess(StatusPageSettings? pages, LocalKeys local)
    {
        var tokens = from token in pages?.Tokens ?? []
                     where !IsDeclared("tokens", token.Name)
                     select $"{token.Name} {token.Level} {(IsDeclared("tokens", token.Name, "secret") ? "" : token.Secret)}";
        (string Key, IEnumerable<string> Values)[] lists =
            [("tokens", tokens), ("auth", pages?.Logins ?? []), ("viewers", pages?.Viewers ?? [])];
        var digests = from list in lists
                      where !IsDeclared(list.Key)
                      select $"{list.Key}={DigestOf(list.Values.Order(StringComparer.Ordinal)) & SecretDigestMask:x}";
        return string.Join(' ', digests);

        bool IsDeclared(params string[] path) => local.IsListed(["ha", "admin", "http", .. path]);
    }

    private static string KeyOf(WrittenValue value) =>
        value.Path.Split('[')[0] is var key && key.Length > MaxPathLength ? key[..MaxPathLength] : key;

    private static long DigestOf(IEnumerable<string> lines) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', lines))));
}
