using HaActors.Proxy.Matching;

namespace HaActors.Import.Keepalived.VirtualServers;

/// <summary>
/// Writes the checker of a <c>real_server</c> as a <c>check</c>, including keepalived's defaults where they differ from those of HaActors
/// (keepalived.conf(5), check_api.c).
/// </summary>
internal sealed class RealServerCheckImport(KeepalivedBlock server, KeepalivedBlock real, KeepalivedGlobals global, ImportWarnings warnings)
{
    private static readonly TimeSpan DefaultDelayLoop = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan DefaultConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns null if the server has no checker and so counts as up.</summary>
    /// <param name="trafficPort">The server's imported port. Checks use the port in the file, even if traffic does not.</param>
    public HoconBlock? Read(string trafficPort)
    {
        HoconBlock? check = null;
        foreach (var inner in real.Inner.Where(IsChecker))
        {
            if (check is not null)
            {
                warnings.AddChanged(inner.ConsumeAll(),
                    "not imported: a server has only one check. Combine the checks in one check of type program.");
            }
            else
            {
                check = ReadChecker(inner);
            }
        }

        if (check is null && real.Inner.Any(IsChecker))
            (check = new HoconBlock()).Set("type", "tcp");
        if (check is null || check.Has("port") || check.GetValue("type") is "program" or "icmp")
            return check;
        if (real.Head[2] is "" or "0")
            warnings.AddDifference(real.Head, "a checker without any port uses the virtual server's port. keepalived has no such default.");
        else if (real.Head[2] != trafficPort)
            check.Set("port", real.Head[2]);
        return check;
    }

    /// <summary>Writes the server's state before its first check, and the effect of a failure on its connections.</summary>
    public void WriteStateSettings(HoconBlock block)
    {
        var (startsDown, isInhibited) = (StartsDown(server, real), ReadFlag("inhibit_on_failure", server, real));
        if (!real.Inner.Any(IsChecker))
            return;
        block.Set("init-state", startsDown ? "down" : "up");
        block.Set("on-marked-down", isInhibited ? "none" : "shutdown-sessions");
    }

    /// <summary>True if <c>alpha</c> applies to a real server.</summary>
    public static bool StartsDown(KeepalivedBlock virtualServer, KeepalivedBlock realServer) =>
        ReadFlag("alpha", [virtualServer, realServer, .. realServer.Inner.Where(IsChecker).Take(1)]);

    public static bool IsChecker(KeepalivedBlock inner) =>
        inner.Keyword.EndsWith("_CHECK", StringComparison.Ordinal) || inner.Keyword is "HTTP_GET" or "SSL_GET";

    /// <summary>Reads a flag from nested blocks, outermost first. The innermost value applies.</summary>
    private static bool ReadFlag(string keyword, params KeepalivedBlock[] blocks)
    {
        var isOn = false;
        foreach (var block in blocks)
        {
            // An invalid value stays unconsumed, so that it is reported.
            if (block.FindLast(keyword)?.Head[1] is "" or "on" or "true" or "yes" or "off" or "false" or "no")
                isOn = KeepalivedGlobals.IsOn(block.Consume(keyword)!);
        }

        return isOn;
    }

    private HoconBlock? ReadChecker(KeepalivedBlock checker)
    {
        var check = new HoconBlock();
        switch (checker.Keyword)
        {
            case "TCP_CHECK":
                check.Set("type", "tcp");
                break;
            case "HTTP_GET" or "SSL_GET":
                WriteHttp(check, checker);
                break;
            case "SMTP_CHECK":
                check.Set("type", "smtp");
                check.SetQuoted("helo", checker.ReadValue("helo_name") is { Length: > 0 } helo ? helo : "smtpchecker.keepalived.org");
                break;
            case "MISC_CHECK":
                check.Set("type", "program");
                var (command, arguments) =
                    ProgramImport.FromCommandLine([.. checker.ReadText("misc_path").Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
                check.SetQuoted("command", command);
                if (checker.Consume("user", 3) is { } user)
                    check.SetQuoted("script-user", KeepalivedGlobals.ParseUser(user, 1), user);
                global.WriteDefaultUser(check, checker.Head);
                if (!arguments.IsEmpty)
                    check.SetList("arguments", arguments);
                break;
            case "DNS_CHECK":
                check.Set("type", "dns");
                check.SetQuoted("query", checker.ReadValue("name") is { Length: > 0 } name ? name : ".");
                check.Set("query-type", checker.ReadValue("type") is { Length: > 0 } type ? type : "SOA");
                break;
            case "PING_CHECK":
                check.Set("type", "icmp");
                break;
            case "UDP_CHECK":
                check.Set("type", "icmp");
                warnings.AddBlocker(checker.Head, "imported as a ping, which does not test the port. Use type udp, dns or program.");
                break;
            default:
                warnings.AddBlocker(
                    checker.ConsumeAll(), "not supported, so a TCP check is used. Replace it with a check of type program.");
                return null;
        }

        if (checker.ReadValue("connect_ip") is { Length: > 0 } address)
            check.SetQuoted("addr", address);
        if (checker.ReadValue("connect_port") is { Length: > 0 } port && checker.Keyword != "UDP_CHECK")
            check.Set("port", port);
        WriteTiming(check, checker);
        checker.Head.Consume(1);
        return check;
    }

    private void WriteHttp(HoconBlock check, KeepalivedBlock checker)
    {
        check.Set("type", checker.Keyword == "HTTP_GET" ? "http" : "https");
        if (checker.Keyword == "SSL_GET")
            check.Set("verify", "none");
        var urls = checker.Inner.Where(inner => inner.Keyword == "url").ToArray();
        foreach (var more in urls.Skip(1))
            warnings.AddChanged(more.ConsumeAll(), "not imported: a check requests only one URL. Use a check of type program.");
        if (urls.FirstOrDefault() is not { } url)
            return;
        if (url.ReadValue("path") is { Length: > 0 } path)
            check.SetQuoted("uri", path);
        var inherited = ReadInherited(checker, block => block.Consume("virtualhost"));
        if ((url.Consume("virtualhost") ?? inherited)?[1] is { Length: > 0 } host)
            check.SetQuoted("host", host);
        if (checker.Keyword == "SSL_GET")
            WriteSni(check, checker, (url.FindLast("virtualhost")?.Head ?? inherited)?[1] ?? "");
        string[] statuses = [.. url.Inner.Where(line => line.Keyword == "status_code").SelectMany(line => line.Head.Consume().Arguments)];
        check.SetQuoted("expect-status", statuses.Length > 0 ? string.Join(',', statuses) : "200-299");
        url.Head.Consume(1);
        if (url.Inner.Count(inner => inner.Keyword.StartsWith("regex", StringComparison.Ordinal)) == 1 && url.Consume("regex") is { } regex)
            check.SetQuoted("expect-regex", PosixClasses.Expand(regex[1]), regex);
    }

    /// <summary>Without a name of its own, keepalived sends the virtual host (check_ssl.c).</summary>
    private static void WriteSni(HoconBlock check, KeepalivedBlock checker, string host)
    {
        var isEnabled = checker.Consume("enable_sni", 1) is not null;
        var named = checker.Consume("sni_name");
        var name = named?[1] is { Length: > 0 } own ? own : host.Split(':')[0];
        if ((isEnabled || named is not null) && name.Length > 0)
            check.SetQuoted("sni", name);
    }

    /// <summary>In keepalived, a server goes down after a failure and <c>retry</c> quick retries. One success brings it up.</summary>
    private void WriteTiming(HoconBlock check, KeepalivedBlock checker)
    {
        var loop = ReadDuration(checker, "delay_loop") ?? DefaultDelayLoop;
        (int Retry, TimeSpan Delay) defaults = checker.Keyword switch
        {
            "MISC_CHECK" => (0, TimeSpan.FromSeconds(1)),
            "DNS_CHECK" => (3, loop),
            "HTTP_GET" or "SSL_GET" => (1, TimeSpan.FromSeconds(3)),
            _ => (1, TimeSpan.FromSeconds(1)),
        };
        // keepalived's timeout applies to each step. The HaActors timeout applies to the whole check.
        var timeout = checker.Keyword == "MISC_CHECK"
            ? checker.ReadDuration("misc_timeout") ?? loop
            : ReadDuration(checker, "connect_timeout") ?? DefaultConnectTimeout;
        check.Set("timeout", ImportDurations.Format(timeout));
        if (timeout > loop)
            check.Set("outlast-inter", "true");
        check.Set("inter", ImportDurations.Format(loop));
        // nb_get_retry is the former name of retry. keepalived accepts it in HTTP checks only.
        var formerRetry = checker.Keyword is "HTTP_GET" or "SSL_GET" ? checker.ReadNumber("nb_get_retry") : null;
        var retry = ReadInherited(checker, block => block.ReadNumber("retry") ?? formerRetry) ?? defaults.Retry;
        var delay = ReadDuration(checker, "delay_before_retry") ?? defaults.Delay;
        if (retry > 0)
            check.Set("fastinter", ImportDurations.Format(delay));
        check.Set("rise", "1");
        check.Set("fall", $"{retry + 1}");
    }

    private TimeSpan? ReadDuration(KeepalivedBlock checker, string keyword) => ReadInherited(checker, block => block.ReadDuration(keyword));

    /// <summary>A checker inherits settings from its real server, which inherits them from its virtual server.</summary>
    private T? ReadInherited<T>(KeepalivedBlock checker, Func<KeepalivedBlock, T?> read) =>
        Array.Find([read(checker), read(real), read(server)], value => value is not null);
}
