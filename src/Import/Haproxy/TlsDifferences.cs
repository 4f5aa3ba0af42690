using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where the handshakes of a TLS bind differ from HAProxy's.</summary>
internal static partial class TlsDifferences
{
    public static void Report(Statement bind, HaproxySection section, Statement[] global, ImportWarnings warnings)
    {
        var options = global.Where(line => line.Keyword == "ssl-default-bind-options").Append(bind).SelectMany(line => line.Words);
        if (!options.Any(word => word is "ssl-min-ver" or "no-tlsv11" or "force-tlsv12" or "force-tlsv13"))
        {
            warnings.AddDifference(bind, "clients need at least TLS 1.2, as in HAProxy since 2.2. "
                + "Check that no client uses an older version.");
        }

        if (options.LastOrDefault(word => word is "tls-tickets" or "no-tls-tickets") == "no-tls-tickets")
        {
            warnings.AddDifference(bind, "no-tls-tickets turns off all resumption, because a node has no session cache. "
                + "Consider tls.tickets = true: its keys rotate every hour.");
        }

        warnings.AddDifference(bind, "the default order of TLS ciphers differs, so clients may get AES-128.", WarningGrade.Cosmetic);
        var ciphers = bind.Words.IndexOf("ciphers") is > 0 and var at
            ? bind[at + 1]
            : global.LastOrDefault(line => line.Keyword == "ssl-default-bind-ciphers")?[1];
        var minVersion = options.Zip(options.Skip(1)).LastOrDefault(pair => pair.First == "ssl-min-ver").Second;
        var offersTls12 = minVersion is null ? !options.Any(word => word is "no-tlsv12" or "force-tlsv13") : minVersion != "TLSv1.3";
        if (offersTls12 && ciphers is null)
        {
            warnings.AddDifference(bind, "TLS 1.2 offers only ECDHE ciphers with AEAD. Set tls.ciphers if clients need others.");
        }
        else if (offersTls12 && DheCipherPattern().IsMatch(ciphers!))
        {
            warnings.AddDifference(bind, "DHE ciphers are not offered. "
                + "Check that all clients support one of the other configured ciphers.");
        }

        if (section.IsHttp && !bind.Words.Any(word => word is "alpn" or "no-alpn"))
            warnings.AddDifference(bind, "HTTP/2 is offered, as in HAProxy since 2.8. Set tls.alpn = [] to turn it off.");
    }

    // An entry of a cipher list that adds ciphers without restricting them to another key exchange, or to one named cipher.
    [GeneratedRegex(@"(?:^|[:, ])(?:(?:DHE|EDH)-|(?![\w+.]*(?:ECDH|ECDSA|\bk?RSA))\w[\w+.]*(?:[:, ]|$))")]
    private static partial Regex DheCipherPattern();
}
