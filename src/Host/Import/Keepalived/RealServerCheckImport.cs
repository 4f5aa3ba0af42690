using System.Globalization;

namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// Writes the checker of a <c>real_server</c> as a <c>check</c>, including keepalived's defaults where they differ from those of HaActors
/// (keepalived.conf(5), check_api.c).
/// </summary>
internal sealed class RealServerCheckImport(KeepalivedBlock server, KeepalivedBlock real, ImportWarnings warnings)
{
    /// <summary>The settings that a checker inherits from its real server, which inherits them from its virtual server.</summary>
    public static readonly string[] Inherited = ["connect_timeout", "retry", "delay_before_retry", "delay_loop", "warmup", "virtualhost"];

    private static readonly TimeSpan DefaultDelayLoop = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan DefaultConnectTimeout = TimeSpan.FromSeconds(5);

    // warmup is ignored because HaActors always staggers the first checks.
    private static readonly string[] Common = [.. Inherited, "connect_ip", "connect_port"];

    /// <summary>Returns null if the server has no checker and so counts as up.</summary>
    public HoconBlock? Read()
    {
        HoconBlock? check = null;
        foreach (var inner in real.Inner.Where(IsChecker))
        {
            if (check is not null)
                warnings.Add(inner.Head, $"{inner.Head}: a server has one check here, and {real.Head} has one before this; a check of type program can look at both");
            else
                check = ReadChecker(inner);
        }

        if (check is null && real.Inner.Any(IsChecker))
            (check = new HoconBlock()).Set("type", "tcp");
        return check;
    }

    public static bool IsChecker(KeepalivedBlock inner) =>
        inner.Keyword.EndsWith("_CHECK", StringComparison.Ordinal) || inner.Keyword is "HTTP_GET" or "SSL_GET";

    private HoconBlock? ReadChecker(KeepalivedBlock checker)
    {
        var check = new HoconBlock();
        string[] own = [];
        switch (checker.Keyword)
        {
            case "TCP_CHECK":
                check.Set("type", "tcp");
                break;
            case "HTTP_GET" or "SSL_GET":
                own = ["url"];
                WriteHttp(check, checker);
                break;
            case "SMTP_CHECK":
                own = ["helo_name"];
                check.Set("type", "smtp");
                if (checker.Value("helo_name") is { Length: > 0 } helo)
                    check.SetQuoted("helo", helo);
                break;
            case "MISC_CHECK":
                own = ["misc_path", "misc_timeout", "user"];
                check.Set("type", "program");
                var (command, arguments) = ProgramImport.FromCommandLine([.. checker.Value("misc_path").Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
                check.SetQuoted("command", command);
                if (checker.Last("user") is { } user)
                    check.SetQuoted("script-user", KeepalivedGlobals.ParseUser(user.Head, 1), user.Head);
                if (!arguments.IsEmpty)
                    check.SetList("arguments", arguments);
                break;
            case "DNS_CHECK":
                own = ["name", "type"];
                check.Set("type", "dns");
                check.SetQuoted("query", checker.Value("name") is { Length: > 0 } name ? name : ".");
                check.Set("query-type", checker.Value("type") is { Length: > 0 } type ? type : "SOA");
                break;
            case "PING_CHECK":
                check.Set("type", "icmp");
                break;
            default:
                warnings.Add(checker.Head, $"{checker.Head}: there is no such check here, so the server is checked by tcp; type = program runs one of your own");
                return null;
        }

        if (checker.Value("connect_ip") is { Length: > 0 } address)
            check.SetQuoted("addr", address);
        if (checker.Value("connect_port") is { Length: > 0 } port)
            check.Set("port", port);
        WriteTiming(check, checker);
        foreach (var inner in checker.Inner.Where(inner => !own.Contains(inner.Keyword) && !Common.Contains(inner.Keyword)))
        {
            if (AlternativeFor(inner.Keyword) is { } alternative)
                warnings.Add(inner.Head, $"{checker.Keyword}: {inner.Head}: {alternative}");
        }

        return check;
    }

    /// <summary>Returns null if the line is safe to drop.</summary>
    private static string? AlternativeFor(string keyword) => keyword switch
    {
        "bindto" or "bind_to" or "bind_if" or "bind_port" or "fwmark" => "checks go out as the system's routes have it",
        "misc_dynamic" => "exit codes other than 0 are failures; a server's agent (agent-port) can set its weight",
        "host" => "one host is asked, that of the server",
        _ => null,
    };

    private void WriteHttp(HoconBlock check, KeepalivedBlock checker)
    {
        check.Set("type", checker.Keyword == "HTTP_GET" ? "http" : "https");
        if (checker.Keyword == "SSL_GET")
            check.Set("verify", "none");
        var urls = checker.Inner.Where(inner => inner.Keyword == "url").ToArray();
        foreach (var more in urls.Skip(1))
            warnings.Add(more.Head, "url: a check asks for one, and there is one before this; a check of type program can ask for several");
        if (urls.FirstOrDefault() is not { } url)
            return;
        if (url.Value("path") is { Length: > 0 } path)
            check.SetQuoted("uri", path);
        if ((url.Value("virtualhost") is { Length: > 0 } own ? own : Setting(checker, "virtualhost")) is { Length: > 0 } host)
            check.SetQuoted("host", host);
        check.SetQuoted("expect-status", url.Value("status_code") is { Length: > 0 } status ? status.Replace(' ', ',') : "200-299");
        foreach (var inner in url.Inner.Where(inner => inner.Keyword is not ("path" or "status_code" or "virtualhost")))
            warnings.Add(inner.Head, $"{inner.Keyword}: expect-string and expect-regex look at the body instead");
    }

    /// <summary>In keepalived, a server goes down after a failure and <c>retry</c> quick retries. One success brings it up.</summary>
    private void WriteTiming(HoconBlock check, KeepalivedBlock checker)
    {
        var loop = Duration(checker, "delay_loop") ?? DefaultDelayLoop;
        (int Retry, TimeSpan Delay) defaults = checker.Keyword switch
        {
            "MISC_CHECK" => (0, TimeSpan.FromSeconds(1)),
            "DNS_CHECK" => (3, loop),
            "HTTP_GET" or "SSL_GET" => (1, TimeSpan.FromSeconds(3)),
            _ => (1, TimeSpan.FromSeconds(1)),
        };
        // keepalived's timeout applies to each step, that of HaActors to the whole check. In HaActors a check also fails if it outlasts its
        // interval.
        var timeout = checker.Keyword == "MISC_CHECK"
            ? ImportDurations.TryParse(checker.Value("misc_timeout"), 1000) ?? loop
            : Duration(checker, "connect_timeout") ?? DefaultConnectTimeout;
        check.Set("timeout", ImportDurations.Format(timeout));
        if (timeout > loop)
            warnings.Add(checker.Head, $"{checker.Head}: a check that takes longer than delay_loop ({ImportDurations.Format(loop)}) has failed here");
        check.Set("inter", ImportDurations.Format(loop));
        var retry = int.TryParse(Setting(checker, "retry"), NumberStyles.None, CultureInfo.InvariantCulture, out var written) ? written : defaults.Retry;
        if (retry > 0)
            check.Set("fastinter", ImportDurations.Format(Duration(checker, "delay_before_retry") ?? defaults.Delay));
        check.Set("rise", "1");
        check.Set("fall", $"{retry + 1}");
    }

    private TimeSpan? Duration(KeepalivedBlock checker, string keyword) => ImportDurations.TryParse(Setting(checker, keyword), 1000);

    private string Setting(KeepalivedBlock checker, string keyword) =>
        new[] { checker, real, server }.Select(block => block.Value(keyword)).FirstOrDefault(value => value.Length > 0) ?? "";
}
