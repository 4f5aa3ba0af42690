using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Imports <c>balance</c> (HAProxy manual). An algorithm without a counterpart is replaced by one that still keeps each client on one
/// server.
/// </summary>
internal static class BalanceImport
{
    /// <summary>True if HAProxy selects the server by a hash.</summary>
    public static bool IsHash(HaproxySection section) =>
        section.FindLast("balance")?[1].Split('(')[0] is "source" or "uri" or "url_param" or "hdr" or "rdp-cookie" or "hash";

    public static void Write(HoconBlock block, HaproxySection section, ImportWarnings warnings)
    {
        WriteAlgorithm(block, section, warnings);
        if (section.Consume("hash-balance-factor") is not { } factor || factor[1] == "0")
            return;
        // HAProxy manual, hash-balance-factor: the factor applies to consistent hashes and to random.
        if (IsHash(section) && section.FindLast("hash-type")?[1] == "consistent")
            block.Set("hash-balance-factor", factor[1], factor);
        else if (block.GetValue("balance") == "random")
            warnings.AddChanged(factor, "not imported: balance = random has no load bound. Raise random-draws for a more even load.");
        else
            warnings.AddNeedsAction(factor, $"{factor}", $"not applied to {section.Title}, which has no consistent hash, as in HAProxy.");
    }

    private static void WriteAlgorithm(HoconBlock block, HaproxySection section, ImportWarnings warnings)
    {
        if (section.FindEffective(line => line.Keyword == "balance")?.Consume(2) is not { Words.Length: > 1 } line)
            return;
        var sample = Sample.Parse(line[1] == "hash" ? line.Consume(3)[2] : line[1]);
        var (name, argument) = (sample is { Converters: [] } ? sample.Fetch.Name : "", sample?.Fetch[0] ?? "");
        switch (name)
        {
            case "roundrobin" or "static-rr" or "leastconn" or "source" or "first":
                block.Set("balance", name);
                break;
            case "src":
                block.Set("balance", "source");
                break;
            case "random":
                block.Set("balance", name);
                if (argument.Length > 0)
                    block.Set("random-draws", argument);
                break;
            case "uri" or "path" when section.IsHttp:
                block.Set("balance", "uri");
                break;
            case "hdr" when argument.Length > 0 && section.IsHttp:
                block.SetQuoted("balance", $"hdr({argument})");
                warnings.AddDifference(line, "requests without the hashed header are balanced by client address, not by round robin.");
                break;
            default:
                block.Set("balance", "source");
                warnings.AddLoss(line,
                    "this algorithm is not supported. Imported as balance = source, which keeps each client on one server.");
                break;
        }
    }
}
