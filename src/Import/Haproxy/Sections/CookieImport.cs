using System.Collections.Immutable;
using HaActors.Config.Values;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>cookie</c> (HAProxy manual, section 4.2).</summary>
internal static class CookieImport
{
    public static void Write(HoconBlock block, Statement line, ImmutableArray<ServerImport> servers, ImportWarnings warnings)
    {
        var options = line.Words[2..];
        var isPrefix = options.Contains("prefix");
        if (isPrefix)
            WritePrefix(block, line, warnings);
        else
            WriteInserted(block, line, warnings);
        foreach (var server in servers.Where(server => server.PeekOption("cookie") is null && !options.Contains("dynamic")))
        {
            warnings.AddLoss(server.Line, $"server {server.Name}", "the server has no cookie value, but clients now stick to it, "
                + "with its name as the value.", isHarmless: !isPrefix);
            if (isPrefix)
                warnings.AddCorrection(server.Line, $"Add \"cookie {server.Name}\" to this line in a copy of the file, and import that.");
        }
    }

    private static void WritePrefix(HoconBlock block, Statement line, ImportWarnings warnings)
    {
        block.SetQuoted("name", line[1], line);
        block.Set("prefix", "true", line);
        if (!HttpNames.IsToken(line[1]))
            warnings.AddLoss(line, line[1], "not imported: a node does not accept this name for a cookie.");
        for (var i = 2; i < line.Words.Length; i++)
        {
            // HAProxy applies the attributes, nocache and postonly only to a cookie that it inserts.
            if (line[i] is "prefix" or "nocache" or "postonly" or "httponly" or "secure")
                line.Consume(i, 1);
            else if (line[i] is "domain" or "attr")
                line.Consume(i++, 2);
            else if (line[i] is "indirect" or "preserve")
                warnings.AddLoss(line.Consume(i, 1), line[i], "with prefix, the server's cookie is always forwarded, and always prefixed.");
            else if (line[i] == "dynamic")
                warnings.AddLoss(line.Consume(i, 1), line[i], "the prefix is the server's name, so existing sessions lose their server.");
        }
    }

    /// <summary>
    /// If HAProxy rewrote or only read the application's cookie, the inserted cookie needs a different name, because a node drops any
    /// cookie that a server sets under that name.
    /// </summary>
    private static void WriteInserted(HoconBlock block, Statement line, ImportWarnings warnings)
    {
        var isInserted = line.Words.Contains("insert");
        block.SetQuoted("name", isInserted ? line[1] : $"{line[1]}-SRV", line);
        if (!isInserted)
        {
            warnings.AddLoss(line, $"{line}",
                $"the application's cookie is not modified. Persistence uses a separate cookie, {line[1]}-SRV.");
        }

        for (var i = 2; i < line.Words.Length; i++)
        {
            var start = i;
            switch (line[i])
            {
                case "indirect" or "nocache" or "httponly" or "secure" or "preserve":
                    block.Set(line[i], "true");
                    break;
                case "domain" when !block.Has("domain"):
                    block.SetQuoted("domain", line[++i], line);
                    break;
                case "attr" when line[i + 1].StartsWith("SameSite=", StringComparison.OrdinalIgnoreCase):
                    block.Set("same-site", line[++i].Split('=')[1].ToLowerInvariant(), line);
                    break;
                case "insert" or "rewrite":
                    break;
                default:
                    continue;
            }

            line.Consume(start, i - start + 1);
        }
    }
}
