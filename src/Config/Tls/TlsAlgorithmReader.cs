using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;

namespace HaActors.Config.Tls;

/// <summary>Reads <c>ciphers</c>, <c>ciphersuites</c> and <c>groups</c> of a <c>tls</c> block.</summary>
internal static class TlsAlgorithmReader
{
    public static TlsAlgorithms Read(Section section) => new(
        ReadAlgorithmList(section, "ciphers", "a TLS 1.2 cipher; `openssl ciphers -v ALL` lists them"),
        ReadAlgorithmList(section, "ciphersuites", "a TLS 1.3 cipher suite; `openssl ciphers -s -tls1_3` lists them"),
        ReadAlgorithmList(section, "groups", "a key exchange group, such as X25519 or P-256"));

    /// <summary>The names in a list in OpenSSL's syntax.</summary>
    public static string[] Split(string list) => list.Split([':', ',', ' '], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Whether OpenSSL knows a name. OpenSSL silently skips unknown names in a list, so each name is tested separately.</summary>
    /// <param name="key">The configuration key of the list.</param>
    public static bool IsKnown(string key, string name) => IsCipherOperator(key, name) || IsSupported(key, name);

    // Whether the item is an operator of OpenSSL's cipher list syntax. An operator removes or reorders ciphers and does not select any.
    private static bool IsCipherOperator(string key, string name) => key == "ciphers" && name[0] is '!' or '-' or '+' or '@';

    private static bool IsSupported(string key, string list) => TlsValidation.IsSupported(key switch
    {
        "ciphers" => new TlsAlgorithms(Ciphers: list),
        "ciphersuites" => new TlsAlgorithms(CipherSuites: list),
        _ => new TlsAlgorithms(Groups: list),
    });

    private static string ReadAlgorithmList(Section section, string key, string kind)
    {
        var items = section.GetList(key);
        var list = string.Join(':', items.SelectMany(item => Split(item.Text)));
        // Skip validation for the default values, so that a node without TLS never has to load OpenSSL.
        if (list.Length == 0 || ReferenceConf.IsDefault(section.Find(key)))
            return list;
        var unknown = (from item in items from name in Split(item.Text) where !IsKnown(key, name) select (Item: item, Name: name))
            .ToArray();
        foreach (var (item, name) in unknown)
            section.Reading.Fail(item, $"{name}: this machine's OpenSSL does not recognize it as {kind}");
        if (unknown.Length == 0 && !IsSupported(key, list))
        {
            section.Reading.Fail(items[0],
                "OpenSSL rejects this list; it must select at least one algorithm and must not name a group twice");
        }
        return list;
    }
}
