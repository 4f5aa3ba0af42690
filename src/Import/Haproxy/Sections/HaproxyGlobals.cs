using System.Net;
using HaActors.Config.Nodes;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Model;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Reads the <c>global</c> section.</summary>
internal sealed class HaproxyGlobals(HoconBlock ha, RelativePaths paths, ImportWarnings warnings)
{
    private static readonly string[] Facilities =
    [
        "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp",
        "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7",
    ];

    private string _caBase = "";
    private string _crtBase = "";
    private Statement? _logTag;

    /// <summary>The process-wide connection limit, which is the default for frontends; null if it is not set.</summary>
    public string? MaxConnections { get; private set; }

    /// <summary>True if server certificates are not verified unless a server line overrides this.</summary>
    public bool SkipsServerVerification { get; private set; }

    /// <summary>The minimum TLS version for clients; null for the default.</summary>
    public string? MinTls { get; private set; }

    /// <summary>The minimum TLS version for servers; null for the default.</summary>
    public string? MinServerTls { get; private set; }

    /// <summary>The defaults from <c>ssl-default-bind-*</c>.</summary>
    public TlsOptionImport BindTls { get; private set; } = new();

    /// <summary>True if a default for TLS binds may refuse clients and cannot be imported.</summary>
    public bool RestrictsTlsBinds { get; private set; }

    /// <summary>The defaults from <c>ssl-default-server-*</c>.</summary>
    public TlsOptionImport ServerTls { get; private set; } = new();

    public CertificateStores Stores { get; } = new(paths, warnings);

    /// <summary>Returns the full path of a certificate, given its file name or its name in a <c>crt-store</c>.</summary>
    public string CertificatePath(string file, Statement at) => Stores.Find(file) ?? paths.Resolve(Path.Combine(_crtBase, file), at);

    /// <summary>Returns the full path of a <c>crt-list</c>. HAProxy does not apply <c>crt-base</c>, so that is only a fallback.</summary>
    public string CertificateListPath(string file, Statement at)
    {
        var inBase = Path.Combine(_crtBase, file);
        return paths.Resolve(!File.Exists(paths.Locate(file, at)) && File.Exists(paths.Locate(inBase, at)) ? inBase : file, at);
    }

    /// <summary>Returns the full path of a CA file. <c>@system-ca</c> stands for the system's CAs and is left unchanged.</summary>
    public string CaPath(string file, Statement at) => file.StartsWith('@') ? file : paths.Resolve(Path.Combine(_caBase, file), at);

    public void Read(HaproxySection section, IEnumerable<HaproxySection> all)
    {
        _logTag = all.Where(other => other.Head.Keyword == "global").Select(other => other.FindLast("log-tag"))
            .LastOrDefault(line => line is not null && LogReader.TagPattern().IsMatch(line[1]));
        var tlsKeywords = all.SelectMany(other => other.Lines).Where(line => line.Words.Any(word => word is "ssl" or "check-ssl"))
            .Select(line => line.Keyword).ToHashSet();
        foreach (var line in section.Lines)
        {
            switch (line.Keyword)
            {
                case "maxconn":
                    MaxConnections = line[1];
                    break;
                case "log":
                    ReadLog(line);
                    continue;
                case "stats" when line[1] == "socket" && !line.HasParseError && !ha.GetOrAddBlock("admin").Has("haproxy-socket"):
                    ReadStatsSocket(line);
                    continue;
                case "ssl-default-server-options":
                    MinServerTls = TlsVersions.ReadMinVersion(line.Consume(1), warnings) ?? MinServerTls;
                    continue;
                case "spread-checks" when line[1].Length > 0:
                    ha.GetOrAddBlock("check-defaults").Set("spread-checks", line[1]);
                    break;
                case "ca-base":
                    _caBase = line[1];
                    break;
                case "crt-base":
                    _crtBase = line[1];
                    break;
                case "ssl-server-verify":
                    SkipsServerVerification = line[1] == "none";
                    break;
                case "ssl-default-bind-options":
                    MinTls = TlsVersions.ReadMinVersion(line.Consume(1), warnings) ?? MinTls;
                    foreach (var flag in line.Words.Where(word => TlsOptionImport.IsFlag(word) && line.ConsumeFlag(word)))
                        BindTls = BindTls.WithOption(flag, "", line, warnings);
                    continue;
                case "ssl-default-bind-ciphers" when !tlsKeywords.Contains("bind"):
                case "ssl-default-server-ciphers" when tlsKeywords.IsSubsetOf(["bind"]):
                    break;
                case "ssl-default-bind-ciphers" or "ssl-default-bind-ciphersuites" or "ssl-default-bind-curves":
                    BindTls = BindTls.WithOption(line.Keyword.Split('-')[^1], line[1], line, warnings);
                    break;
                case "ssl-default-bind-sigalgs" or "ssl-default-bind-client-sigalgs":
                    RestrictsTlsBinds = true;
                    continue;
                case "ssl-default-server-ciphers" or "ssl-default-server-ciphersuites" or "ssl-default-server-curves":
                    ServerTls = ServerTls.WithOption(line.Keyword.Split('-')[^1], line[1], line, warnings);
                    break;
                case "tune.bufsize" when int.TryParse(line[1], out var size) && size > NodeSettings.MinBufferSize:
                    ha.GetOrAddBlock("node").Set("bufsize", $"{Math.Min(size, NodeSettings.MaxBufferSize)}", line);
                    if (size > NodeSettings.MaxBufferSize)
                        warnings.AddDifference(line, $"an HTTP head has at most {NodeSettings.MaxBufferSize} bytes, not {size}.");
                    break;
                default:
                    continue;
            }

            line.Consume(2);
        }
    }

    private void ReadStatsSocket(Statement line)
    {
        var address = line[2].Split('@') is ["unix" or "ipv4" or "ipv6", var plain] ? plain : line[2];
        if (line.Words.Any(word => word is "ssl" or "interface" or "namespace"))
        {
            warnings.AddNeedsAction(line, "not imported: the statistics socket does not support this restriction, "
                + "so the socket stays closed.");
            return;
        }

        var socket = ha.GetOrAddBlock("admin").GetOrAddBlock("haproxy-socket", line.Consume(3));
        socket.SetQuoted("bind", address.StartsWith(':') ? $"*{address}" : address);

        // If the line sets no mode, use 600: with the usual umask, only the owner can connect to HAProxy's socket.
        socket.Set("mode", line.ConsumeOption("mode")?.TrimStart('0').PadLeft(3, '0') ?? "600");
        if (line.ConsumeOption("group") is { } group)
            socket.SetQuoted("group", group);
        socket.Set("level", line.ConsumeOption("level") ?? "operator");
    }

    /// <summary>Imports the session log target. The first line that names one wins, even if it is in a proxy section.</summary>
    public void ReadLog(Statement line)
    {
        var target = line[1];
        if (target == "global")
            line.Consume(2);
        if (target == "global" || ha.GetOrAddBlock("log").GetOrAddBlock("sessions").Has("to"))
            return;

        // Requests are logged at level info. The word after the facility is the least severe level that the target receives.
        if (line.Words.Skip(2).SkipWhile(word => !Facilities.Contains(word)).ElementAtOrDefault(1)
            is "emerg" or "alert" or "crit" or "err" or "warning" or "notice")
        {
            warnings.AddCosmetic(line, "not imported: this level excludes ordinary requests. Set log.sessions.to for an access log.");
            return;
        }

        var sessions = ha.GetOrAddBlock("log").GetOrAddBlock("sessions");
        var address = target.Split('@')[^1];
        if (target is "stdout" or "stderr" || target.StartsWith("fd@", StringComparison.Ordinal))
            sessions.SetQuoted("to", "stdout", line);
        else if (target.StartsWith('/'))
            sessions.SetQuoted("to", $"syslog:{target}", line);
        else if (IPEndPoint.TryParse(address, out var end))
            sessions.SetQuoted("to", $"syslog:{new IPEndPoint(end.Address, end.Port == 0 ? 514 : end.Port)}", line);
        else if (address.Split(':')[0] == "localhost")
            sessions.SetQuoted("to", $"syslog:127.0.0.1:{(address.Split(':') is [_, var port] ? port : "514")}", line);
        else
            warnings.AddNeedsAction(line, "not imported: set log.sessions.to = \"syslog:ADDRESS:PORT\" with the address of this target.");
        if (sessions.Has("to") && sessions.GetValue("to").Contains("syslog:127.", StringComparison.Ordinal))
            warnings.AddDifference(line, "the status warns while no syslog daemon listens on this UDP port.", WarningGrade.Cosmetic);
        if (sessions.Has("to") && line.Words.Skip(2).FirstOrDefault(word => Facilities.Contains(word)) is { } facility)
        {
            sessions.Set("facility", facility);
            line.ConsumeFlag(facility);
        }

        // Syslog daemons select HAProxy's log file by the tag.
        if (sessions.GetValue("to")?.Contains("syslog:", StringComparison.Ordinal) == true)
            sessions.SetQuoted("tag", _logTag?.Consume(2)[1] ?? "haproxy");
        line.Consume(2);
    }
}

/// <summary>Imports HAProxy's TLS version options. HaActors never uses a version below 1.2.</summary>
internal static class TlsVersions
{
    /// <summary>Returns null if the line does not set a minimum.</summary>
    public static string? ReadMinVersion(Statement line, ImportWarnings warnings)
    {
        var minVersion = line.Words.IndexOf("ssl-min-ver") is > 0 and var at ? line[at + 1] : "";
        if (minVersion is "TLSv1.0" or "TLSv1.1" or "SSLv3")
            warnings.AddChanged(line, $"{line.Keyword} … ssl-min-ver {line.ConsumeOption("ssl-min-ver")}", "peers need at least TLS 1.2.");
        if (minVersion is "TLSv1.2" or "TLSv1.3")
            line.ConsumeOption("ssl-min-ver");
        return minVersion == "TLSv1.3" || line.ConsumeFlag("no-tlsv12") || line.ConsumeFlag("force-tlsv13") ? "1.3"
            : minVersion.Length > 0 ? "1.2" : null;
    }
}
