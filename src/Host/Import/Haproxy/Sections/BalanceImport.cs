using HaActors.Host.Import.Haproxy.Acls;
using HaActors.Host.Import.Haproxy.Syntax;

namespace HaActors.Host.Import.Haproxy.Sections;

/// <summary>
/// Imports <c>balance</c> (HAProxy manual). An algorithm without a counterpart is replaced by one that still keeps each client on one
/// server.
/// </summary>
internal static class BalanceImport
{
    public static void Write(HoconBlock block, HaproxySection section, ImportWarnings warnings)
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
                break;
            default:
                block.Set("balance", "source");
                warnings.AddChanged(line,
                    "this algorithm is not supported. Imported as balance = source, which keeps each client on one server.");
                break;
        }
    }
}
