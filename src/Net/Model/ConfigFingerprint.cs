using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>
/// Digests of the part of the configuration that must be equal on all nodes. The fingerprint does not contain the configured values
/// themselves.
/// </summary>
/// <param name="Hash">The hash of all keys and their digests.</param>
/// <param name="Keys">In ordinal order of their paths.</param>
public sealed record ConfigFingerprint(string Hash, ImmutableArray<KeyDigest> Keys)
{
    /// <summary>
    /// The tokens and logins of <c>ha.admin.http</c>, which are local keys, as <c>KEY=DIGEST</c> separated by spaces. A key that
    /// <c>ha.node.local-keys</c> lists is left out.
    /// </summary>
    public string Access { get; init; } = "";
}

/// <summary>The digest of one key's value, including the contents of the files that it names.</summary>
public sealed record KeyDigest(string Path, long Digest);
