using System.Net;
using HaActors.Net.Model;

namespace HaActors.Host.Import.Haproxy;

/// <summary>Reads <c>global</c>: what counts for the whole file.</summary>
internal sealed class HaproxyGlobals(HoconBlock ha, Remarks remarks)
{
    private static readonly string[] Facilities =
    [
        "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp",
        "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7",
    ];

    private string _authorities = "";
    private string _certificates = "";

    /// <summary>Connections of the whole process, which are the limit of a frontend that sets none; null if it is not said.</summary>
    public string? MaxConnections { get; private set; }

    /// <summary>Whether servers are believed without a look at their certificates, unless they say otherwise.</summary>
    public bool TrustsServers { get; private set; }

    /// <summary>Lowest version of TLS for clients where it is not the usual one; null: it is.</summary>
    public string? MinTls { get; private set; }

    /// <summary>The defaults from <c>ssl-default-bind-*</c>.</summary>
    public TlsOptionImport BindTls { get; private set; } = new();

    /// <summary>The defaults from <c>ssl-default-server-*</c>.</summary>
    public TlsOptionImport ServerTls { get; private set; } = new();

    /// <summary>A certificate's file by its whole path.</summary>
    public string Certificate(string file) => Path.Combine(_certificates, file);

    /// <summary>The same of authorities, of which <c>@system-ca</c> are the system's.</summary>
    public string Authority(string file) => file.StartsWith('@') ? file : Path.Combine(_authorities, file);

    public void Read(HaproxySection section)
    {
        foreach (var line in section.Lines)
        {
            switch (line.Keyword)
            {
                case "maxconn":
                    MaxConnections = line[1];
                    break;
                case "log":
                    Log(line);
                    break;
                case "spread-checks" when line[1].Length > 0:
                    ha.Block("check-defaults").Set("spread-checks", line[1]);
                    break;
                case "ca-base":
                    _authorities = line[1];
                    break;
                case "crt-base":
                    _certificates = line[1];
                    break;
                case "ssl-server-verify":
                    TrustsServers = line[1] == "none";
                    break;
                case "ssl-default-bind-options":
                    MinTls = TlsVersions.Lowest(line, remarks) ?? MinTls;
                    BindTls = line.Words.Aggregate(BindTls, (options, word) => options.With(word, "", line, remarks));
                    break;
                case "ssl-default-bind-ciphers" or "ssl-default-bind-ciphersuites" or "ssl-default-bind-curves":
                    BindTls = BindTls.With(line.Keyword.Split('-')[^1], line[1], line, remarks);
                    break;
                case "ssl-default-server-ciphers" or "ssl-default-server-ciphersuites" or "ssl-default-server-curves":
                    ServerTls = ServerTls.With(line.Keyword.Split('-')[^1], line[1], line, remarks);
                    break;
                case "tune.bufsize" when int.TryParse(line[1], out var size) && size > NodeSettings.LeastBufferSize:
                    ha.Block("node").Set("bufsize", $"{Math.Min(size, NodeSettings.MostBufferSize)}", line);
                    break;
            }
        }
    }

    /// <summary>Where sessions are logged; the first line that says so decides, also one of a proxy.</summary>
    public void Log(Statement line)
    {
        var target = line[1];
        if (target == "global" || ha.Block("log").Block("sessions").Has("to"))
            return;
        var sessions = ha.Block("log").Block("sessions");
        var address = target.Split('@')[^1];
        if (target is "stdout" or "stderr" || target.StartsWith("fd@", StringComparison.Ordinal))
            sessions.Text("to", "stdout", line);
        else if (target.StartsWith('/'))
            sessions.Text("to", $"syslog:{target}", line);
        else if (IPEndPoint.TryParse(address, out var end))
            sessions.Text("to", $"syslog:{new IPEndPoint(end.Address, end.Port == 0 ? 514 : end.Port)}", line);
        else if (address.Split(':')[0] == "localhost")
            sessions.Text("to", $"syslog:127.0.0.1:{(address.Split(':') is [_, var port] ? port : "514")}", line);
        else
            remarks.Add(line, $"log {target}: write log.sessions.to = \"syslog:ADDRESS:PORT\" with its address");
        if (sessions.Has("to") && line.Words.Skip(2).FirstOrDefault(word => Facilities.Contains(word)) is { } facility)
            sessions.Set("facility", facility);
    }
}

/// <summary>Words of HAProxy that choose versions of TLS; here it begins with 1.2, whatever they say.</summary>
internal static class TlsVersions
{
    /// <summary><c>1.3</c> if nothing below is allowed; null: the usual.</summary>
    public static string? Lowest(Statement line, Remarks remarks)
    {
        var least = line.Words.IndexOf("ssl-min-ver") is > 0 and var at ? line[at + 1] : "";
        if (least is "TLSv1.0" or "TLSv1.1" or "SSLv3" || line.Words.Any(word => word is "force-tlsv10" or "force-tlsv11" or "force-sslv3"))
            remarks.Add(line, $"{line.Keyword} … {(least.Length > 0 ? $"ssl-min-ver {least}" : "force-…")}: TLS begins with version 1.2; older clients and servers need an update");
        return least == "TLSv1.3" || line.Words.Any(word => word is "no-tlsv12" or "force-tlsv13") ? "1.3" : null;
    }
}
