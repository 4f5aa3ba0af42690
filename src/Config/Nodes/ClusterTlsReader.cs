using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.cluster.tls</c> and validates its files as a peer would.</summary>
internal static class ClusterTlsReader
{
    /// <summary>Returns null if the block is not configured.</summary>
    public static ClusterTls? Read(Section section)
    {
        var files = new[] { "certificate", "key", "ca" }.Select(section.GetScalar).ToArray();
        var verifyAddress = section.GetBool("verify-address");
        section.RejectUnknownKeys();
        if (files.All(f => f is null or { Text.Length: 0 }))
        {
            if (verifyAddress)
                section.Reading.Fail(section.Find("verify-address")!, "must be false without certificate, key and ca");
            return null;
        }

        foreach (var absent in files.OfType<ConfigScalar>().Where(f => f.Text.Length == 0))
            section.Reading.Fail(absent, "must be given: certificate, key and ca are required together");

        if (files is not [{ Text.Length: > 0 } certificate, { Text.Length: > 0 } key, { Text.Length: > 0 } ca])
            return null;
        var tls = new ClusterTls(certificate.Text, key.Text, ca.Text, verifyAddress && !section.Reading.IsOffline);
        ValidateFiles(section.Reading, tls, certificate, key, ca);
        return tls;
    }

    private static void ValidateFiles(
        ConfigReadContext reading, ClusterTls tls, ConfigScalar certificate, ConfigScalar key, ConfigScalar ca)
    {
        var caCertificates = PemFile.ReadCertificates(reading, ca);
        var chain = PemFile.ReadCertificates(reading, certificate);
        var keyText = PemFile.ReadText(reading, key);
        if (keyText is not null && PemFile.ValidateKey(keyText) is { } keyError)
            reading.Fail(key, keyError);
        else if (chain is not null && PemFile.ValidateManagedKeyType(chain[0].GetKeyAlgorithm()) is { } typeError)
            reading.Fail(certificate, typeError);
        else if (keyText is not null && chain is not null && !tls.KeyMatchesCertificate())
            reading.Fail(key, $"must be the private key of the first certificate in {certificate.Text}");
        if (chain is not null && caCertificates is not null && ClusterTls.Validate(chain[0], caCertificates, ca.Text) is { } trustError)
            reading.Fail(certificate, trustError);
    }
}
