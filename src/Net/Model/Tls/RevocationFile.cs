using System.Collections.Immutable;

namespace HaActors.Net.Model.Tls;

/// <summary>The dates of one revocation list, UTC (RFC 5280 section 5.1).</summary>
/// <param name="Issuer">Identifies the CA's name and key.</param>
/// <param name="NextUpdate">From this time on, OpenSSL rejects every certificate of the CA.</param>
public sealed record RevocationList(string Issuer, DateTime ThisUpdate, DateTime NextUpdate);

/// <summary>A file of revocation lists, as it was loaded.</summary>
/// <param name="Fingerprint">A hash of the content.</param>
/// <param name="Lists">The latest list of each CA.</param>
public sealed record RevocationFile(string Path, string Fingerprint, ImmutableArray<RevocationList> Lists)
{
    /// <summary>The operator's file, if <see cref="Path"/> is a revision's copy of it.</summary>
    public string? Original { get; init; }

    /// <summary>Returns why this file must not replace the one in use without a command, or null.</summary>
    public string? FindDefect(RevocationFile current, DateTime now)
    {
        foreach (var used in current.Lists)
        {
            if (Lists.FirstOrDefault(list => list.Issuer == used.Issuer) is not { } next)
                return "lacks the list of a CA";
            if (next.ThisUpdate < used.ThisUpdate)
                return "is older than the one in use";
            if (next.ThisUpdate > now)
                return $"is not valid before {next.ThisUpdate:u}";
            if (next.NextUpdate <= now && next != used)
                return $"expired at {next.NextUpdate:u}";
        }

        return null;
    }
}
