using HaActors.Config.Traffic;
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

    public static void Write(HoconBlock block, HaproxySection section, IEnumerable<HaproxySection> frontends, ImportWarnings warnings)
    {
        var balance = section.FindEffective(line => line.Keyword == "balance")?.Consume(2);
        var mayUseParameter = section.IsHttp || HasOneServer(section);
        if (balance is { Words: [_, "url_param", var name, ..] } && BalanceReader.IsParameter(name) && mayUseParameter)
            WriteParameter(block, section, balance.Consume(), frontends.Append(section).Any(WaitsForBody), warnings);
        else if (balance is { Words.Length: > 1 })
            WriteAlgorithm(block, section, balance, warnings);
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

    private static bool HasOneServer(HaproxySection section) =>
        section.Lines.Where(line => line.Keyword is "server" or "server-template").ToArray() is [{ Keyword: "server" }];

    private static bool WaitsForBody(HaproxySection section) =>
        (section.FindEffectiveOption("http-buffer-request") ?? section.FindLast("http-request", "wait-for-body")) is not null;

    private static void WriteParameter(HoconBlock block, HaproxySection section, Statement line, bool hasBody, ImportWarnings warnings)
    {
        if (section.IsHttp)
            block.SetQuoted("balance", $"url_param({line[2]})", line);
        if (HasOneServer(section))
            return;
        warnings.AddChanged(line, $"the hash differs from HAProxy's, so a value of {line[2]} may change its server once, at the switch. "
            + "Switch while few sessions are open. Only the URL is searched, never the body of a POST.");
        // HAProxy searches as much of a body as it has received, which is reliable only if it waits for the body.
        if (line.Words.Length > 3 || hasBody)
            warnings.AddLoss(line, $"a POST that has {line[2]} only in its body is balanced by round robin.");
    }

    private static void WriteAlgorithm(HoconBlock block, HaproxySection section, Statement line, ImportWarnings warnings)
    {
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
