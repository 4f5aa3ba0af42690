using HaActors.Config.Tls;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// The TLS options of a <c>bind</c> or <c>server</c> line, or their defaults in <c>global</c>. An empty string means that the list of
/// ciphers or groups is not set.
/// </summary>
internal sealed record TlsOptionImport(string Ciphers = "", string CipherSuites = "", string Groups = "")
{
    public bool StrictSni { get; private init; }

    public bool NoTickets { get; private init; }

    public bool PrefersClientCiphers { get; private init; }

    public static bool IsFlag(string word) =>
        word is "strict-sni" or "no-strict-sni" or "no-tls-tickets" or "tls-tickets" or "prefer-client-ciphers";

    /// <summary>Applies one keyword. Keywords unrelated to TLS are ignored.</summary>
    /// <param name="value">The word after the keyword.</param>
    public TlsOptionImport WithOption(string keyword, string value, Statement line, ImportWarnings warnings) => keyword switch
    {
        "ciphers" => this with { Ciphers = FilterSupported("ciphers", value, line, warnings) },
        "ciphersuites" => this with { CipherSuites = FilterSupported("ciphersuites", value, line, warnings) },
        "curves" => this with { Groups = FilterSupported("groups", value, line, warnings) },
        "ecdhe" when Groups.Length == 0 => this with { Groups = FilterSupported("groups", value, line, warnings) },
        "strict-sni" or "no-strict-sni" => this with { StrictSni = keyword == "strict-sni" },
        "no-tls-tickets" or "tls-tickets" => this with { NoTickets = keyword == "no-tls-tickets" },
        "prefer-client-ciphers" => this with { PrefersClientCiphers = true },
        _ => this,
    };

    public void Write(HoconBlock tls)
    {
        foreach (var (key, list) in new[] { ("ciphers", Ciphers), ("ciphersuites", CipherSuites), ("groups", Groups) })
        {
            if (list.Length > 0)
                tls.SetQuoted(key, list);
        }

        if (PrefersClientCiphers)
            tls.Set("prefer-client-ciphers", "true");
        if (StrictSni)
            tls.Set("strict-sni", "true");
        if (NoTickets)
            tls.Set("tickets", "false");
    }

    // Removes the cipher or group names that OpenSSL does not know from a list. HAProxy skips such names, but HaActors would reject them.
    private static string FilterSupported(string key, string list, Statement line, ImportWarnings warnings)
    {
        var names = TlsAlgorithmReader.Split(list).ToLookup(name => TlsAlgorithmReader.IsKnown(key, name));
        if (names[false].Any() && !names[true].Any(name => char.IsAsciiLetterOrDigit(name[0])))
        {
            warnings.AddChanged(line, string.Join(':', names[false]),
                "not imported: this machine's OpenSSL does not support it, so the defaults apply.");
            return "";
        }

        return string.Join(':', names[true]);
    }
}
