using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Builds the <c>check</c> block of a backend from its options, its <c>http-check</c> and <c>tcp-check</c> rules, and its server options.
/// </summary>
internal sealed class CheckImport(HaproxySection section, ImportWarnings warnings)
{
    private static readonly string[] Options =
        ["httpchk", "smtpchk", "mysql-check", "pgsql-check", "redis-check", "ldap-check", "ssl-hello-chk", "tcp-check", "external-check"];

    /// <summary>The server options that become check settings, with HAProxy's defaults.</summary>
    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["inter"] = "2s",
        ["fastinter"] = "inter",
        ["downinter"] = "inter",
        ["rise"] = "2",
        ["fall"] = "3",
        ["observe"] = "none",
        ["error-limit"] = "10",
        ["on-error"] = "fail-check",
    };

    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(10);

    private static readonly string[] DurationOptions = ["inter", "fastinter", "downinter"];

    private bool? _isShared;

    // The type of the check that was written last, which is the one that applies to the current server.
    private string _type = "";

    public static bool IsCheckOption(string option) => Options.Contains(option);

    /// <summary>
    /// Writes one check for the backend if all its servers are checked. Otherwise each checked server gets its own
    /// (<see cref="WriteServerOverrides"/>).
    /// </summary>
    public void Write(HoconBlock backend, ImmutableArray<ServerImport> servers)
    {
        if (CanShareCheck(servers))
            Write(backend.GetOrAddBlock("check"), servers.First(server => server.IsChecked));
    }

    /// <summary>Returns the SNI of HAProxy's check, or null.</summary>
    /// <param name="checks">The imported checks that apply to the server, the most specific first.</param>
    public string? FindServerName(ServerImport server, params HoconBlock?[] checks) => ServerNameImport.FindCheckName(
        server,
        Array.Find(checks, check => check?.Has("host") == true) ?? new HoconBlock(),
        hasConnectRule: section.LinesOf("http-check").Any(line => line[1] == "connect" && line.IsConsumed(0)));

    private bool CanShareCheck(ImmutableArray<ServerImport> servers) => _isShared ??=
        servers.All(server => server.IsChecked || server.PeekOption("track") is not null)
        && servers.Where(server => server.IsChecked).DistinctBy(server => (TlsOf(server), server.PeekOption("healthcheck"))).Count() == 1;

    private static string TlsOf(ServerImport server) => !server.Has("ssl") && !server.Has("check-ssl") ? "" : string.Join(
        ' ', server.Has("check-ssl"), server.Has("no-check-ssl"), (server.PeekOption("port") ?? server.PeekOption("addr")) is null,
        server.Has("no-check-sni-auto"),
        server.GetOption("check-sni"), server.GetOption("verify"), server.GetOption("ca-file"), server.GetOption("verifyhost"));

    private void Write(HoconBlock check, ServerImport first)
    {
        WriteType(check);
        var connect = ReadConnect(check);

        // An explicit connect rule replaces the server's TLS and PROXY settings, unless it has the option "default".
        var isExplicit = connect is not null && !connect.ConsumeFlag("default");
        if (isExplicit && check.GetValue("type") != "tcp")
            check.Set("send-proxy", connect!.ConsumeFlag("send-proxy") ? "v1" : "none");
        if (connect?.ConsumeFlag("ssl") == true || (!isExplicit && ServerTlsImport.IsCheckedWithTls(first)))
            ServerTlsImport.WriteCheck(check, check.GetValue("type"), FindServerName(first, check), first, warnings);
        if (connect?.ConsumeOption("sni") is { } name)
            check.SetQuoted("sni", name, connect);
        WriteTiming(check, first);
        _type = check.GetValue("type");
        ReportDifferences(check, first);
    }

    private void ReportDifferences(HoconBlock check, ServerImport server)
    {
        var option = FindCheckOption();
        var text = check.GetValue("type") switch
        {
            "mysql" when !check.Has("user") => "MySQL checks try to log in as haactors, whereas HAProxy only reads the greeting.",
            "grpc" => "the gRPC check also fails if the service reports that it is not serving.",
            "mysql" or "postgresql" when check.Has("user") =>
                "database checks pass even if the server rejects the user or its database. Set check.password to require a login.",
            "tls" when option?[1] == "ssl-hello-chk" && !check.Has("hello-only") =>
                "with ssl or check-ssl, ssl-hello-chk needs a complete TLS handshake, not only a ServerHello.",
            "program" => "external checks get only HAPROXY_PROXY_NAME and HAPROXY_SERVER_NAME, _ADDR and _PORT, and run as script-user.",
            _ => null,
        };
        if (text is not null)
            warnings.AddDifference(option ?? server.Line, text);
        if (_type is "http" or "https" && server.PeekOption("proto") == "h2")
            warnings.AddLoss(server.Line, "check … proto h2", "the check uses HTTP/1. Use type = tcp if the server has only HTTP/2.");
        if (section.FindLast("timeout", "check") is { } line && SendsData() && ImportDurations.TryParse(line[2], 1)?.TotalSeconds <= 1)
        {
            warnings.AddDifference(
                line, "timeout check also covers connecting, which has its own timeout in HAProxy. "
                    + "Set check.timeout to the time that both steps may take together.");
        }
    }

    /// <summary>Imports the target of the first <c>connect</c> rule, and returns that rule.</summary>
    private Statement? ReadConnect(HoconBlock check)
    {
        var keyword = FindCheckOption()?[1] switch { "httpchk" => "http-check", "tcp-check" => "tcp-check", _ => "" };
        if (FirstConnectionRules(keyword).FirstOrDefault(line => line[1] == "connect")?.Consume(2) is not { } connect)
            return null;
        connect.ConsumeOption("comment");
        foreach (var key in new[] { "port", "addr" })
        {
            if (connect.ConsumeOption(key) is { } value)
                check.Set(key, value, connect);
        }

        return connect;
    }

    /// <summary>
    /// Returns the check rules that precede the second <c>connect</c>. A HaActors check uses only one connection, so the remaining rules
    /// are later reported as not imported.
    /// </summary>
    private Statement[] FirstConnectionRules(string keyword) =>
    [
        .. section.Lines.Where(line => line.Keyword == keyword && line[1] is not ("comment" or "disable-on-404" or "send-state"))
            .Where(line => !IsDiscarded(line))
            .TakeWhile((line, index) => index == 0 || line[1] != "connect"),
    ];

    /// <summary>A section's own <c>option httpchk</c> discards the <c>http-check</c> rules of <c>defaults</c>.</summary>
    private bool IsDiscarded(Statement rule)
    {
        if (rule.Keyword != "http-check" || section.OwnLines.Contains(rule) || !section.OwnLines.Contains(FindCheckOption()))
            return false;
        warnings.AddNeedsAction(rule, $"not applied to {section.Title}, which has its own option httpchk, as in HAProxy since 2.2.");
        return true;
    }

    private Statement? FindCheckOption() => section.FindEffective(line => line.Keyword == "option" && IsCheckOption(line[1]))?.Consume(2);

    private void WriteType(HoconBlock check)
    {
        var option = FindCheckOption();
        switch (option?[1])
        {
            case "httpchk":
                HttpCheckImport.Write(check, option, FirstConnectionRules("http-check"));
                if (section.Consume("http-check", "disable-on-404", 0) is { } drain)
                    check.Set("disable-on-404", "true", drain);
                break;
            case "smtpchk":
                check.Set("type", "smtp");
                if (option[3].Length > 0)
                    check.SetQuoted("helo", option.Consume(4)[3]);
                break;
            case "mysql-check" or "pgsql-check":
                check.Set("type", option[1] == "mysql-check" ? "mysql" : "postgresql");
                option.ConsumeFlag("post-41");
                if (option.ConsumeOption("user") is { } user)
                    check.SetQuoted("user", user);
                break;
            case "redis-check" or "ldap-check":
                check.Set("type", option[1] == "redis-check" ? "redis" : "ldap");
                break;
            case "ssl-hello-chk":
                check.Set("type", "tls");
                check.Set("verify", "none");
                check.Set("hello-only", "true");
                break;
            case "tcp-check":
                WriteSendExpect(check);
                break;
            case "external-check":
                WriteExternalCheck(check, option);
                break;
            default:
                check.Set("type", "tcp");
                break;
        }
    }

    /// <summary>
    /// Imports <c>external-check command</c>. As in HAProxy (see its manual), the program gets four arguments: the proxy's address and
    /// port, which are unused, and the server's address and port.
    /// </summary>
    private void WriteExternalCheck(HoconBlock check, Statement option)
    {
        if (section.Consume("external-check", "command") is not { } command || !command[2].StartsWith('/'))
        {
            check.Set("type", "tcp");
            warnings.AddBlocker(option, "the command needs an absolute path, so a TCP check is used. Set type = program and command.");
            return;
        }

        check.Set("type", "program");
        check.SetQuoted("command", "/bin/sh");
        var path = section.Consume("external-check", "path") is { } folders ? $"PATH={ProgramImport.ToShellCommand(folders[2])} " : "";
        var variables = $"export {path}HAPROXY_PROXY_NAME={ProgramImport.ToShellCommand(section.Name)} HAPROXY_SERVER_NAME=\"$HA_SERVER\" "
            + "HAPROXY_SERVER_ADDR=\"$HA_ADDRESS\" HAPROXY_SERVER_PORT=\"$HA_PORT\"";
        var program = $"{ProgramImport.ToShellCommand(command[2])} NOT_USED NOT_USED \"$HA_ADDRESS\" \"$HA_PORT\"";
        check.SetList("arguments", ["-c", $"{variables}; exec {program}"], command);
    }

    private void WriteSendExpect(HoconBlock check)
    {
        var script = new List<HoconItem>();
        foreach (var line in FirstConnectionRules("tcp-check"))
        {
            if (line.Words is [_, "send" or "send-binary", _, ..])
                script.Add(new HoconItem($"{line[1]} {line[2]}", line.Consume(3)));
            else if (line.Words is [_, "expect", "string" or "rstring" or "binary", _, ..])
                script.Add(new HoconItem($"expect {line[2]} {HttpCheckImport.PatternOf(line[2], line[3])}", line.Consume(4)));
            line.ConsumeOption("comment", 3);
        }

        check.Set("type", script.Count > 0 ? "send-expect" : "tcp");
        if (script.Count > 0)
            check.SetList("script", script);
    }

    /// <summary>
    /// Writes a server's check target, and those of its check settings that differ from the backend's check. The backend's check is based
    /// on the first server that has a check.
    /// </summary>
    public void WriteServerOverrides(HoconBlock block, ServerImport server, ImmutableArray<ServerImport> servers)
    {
        if (!server.IsChecked)
            return;

        if (!CanShareCheck(servers))
        {
            Write(block.GetOrAddBlock("check"), server);
        }
        else if (servers.First(each => each.IsChecked) is var first && server != first)
        {
            foreach (var (word, defaultValue) in Defaults.Where(pair => server.GetOption(pair.Key) != first.GetOption(pair.Key)))
                block.GetOrAddBlock("check").Set(word, ConvertOptionValue(word, server.GetOption(word) ?? defaultValue));
            if (server.GetOption("inter") != first.GetOption("inter"))
                WriteTimeout(block.GetOrAddBlock("check"), server);
        }

        var connect = new HoconBlock();
        if (ReadConnect(connect) is not { } rule || rule.Words.Contains("default"))
            WriteProxyHeader(block, server);
        else
            server.Has("check-send-proxy"); // Consumes the flag, which HAProxy ignores after an explicit connect rule.
        if (server.GetOption("port") is { } port && !connect.Has("port"))
            block.GetOrAddBlock("check").Set("port", port);
        if (server.GetOption("addr") is { } addr && !connect.Has("addr"))
        {
            // The address may include a port.
            var hasPort = System.Net.IPEndPoint.TryParse(addr, out var end) && end.Port > 0;
            block.GetOrAddBlock("check").SetQuoted("addr", hasPort ? $"{end!.Address}" : addr);
            if (hasPort && server.GetOption("port") is null)
                block.GetOrAddBlock("check").Set("port", $"{end!.Port}");
        }
    }

    /// <summary>
    /// A check sends a PROXY header with <c>check-send-proxy</c>, or if the server's traffic has one and the check has no target of its
    /// own. The second case is the default in HaActors.
    /// </summary>
    private void WriteProxyHeader(HoconBlock block, ServerImport server)
    {
        var isV2 = server.Has("send-proxy-v2") || server.Has("send-proxy-v2-ssl") || server.Has("send-proxy-v2-ssl-cn");
        var isImplied = (isV2 || server.Has("send-proxy")) && (server.PeekOption("port") ?? server.PeekOption("addr")) is null;
        if (!server.Has("check-send-proxy") && !isImplied)
            return;
        if (_type == "tcp")
        {
            warnings.AddDifference(
                server.Line, "TCP checks send no PROXY header. Check that the servers tolerate connections without one.");
        }
        else if (!isImplied && _type != "program")
        {
            block.GetOrAddBlock("check").Set("send-proxy", isV2 ? "v2" : "v1");
        }
    }

    private static string ConvertOptionValue(string word, string value) =>
        DurationOptions.Contains(word) && ImportDurations.TryParse(value, 1) is { } duration
            ? ImportDurations.Format(duration < MinDuration ? MinDuration : duration)
            : value;

    private void WriteTiming(HoconBlock check, ServerImport server)
    {
        foreach (var word in Defaults.Keys)
        {
            if (server.GetOption(word) is { } value)
                check.Set(word, ConvertOptionValue(word, value));
        }

        WriteTimeout(check, server);
    }

    private void WriteTimeout(HoconBlock check, ServerImport server)
    {
        var timeout = TimeoutOf(server);
        check.Set("timeout", ImportDurations.Format(timeout > MinDuration ? timeout : MinDuration));
        if (timeout > IntervalOf(server))
            check.Set("outlast-inter", "true");
    }

    /// <summary>
    /// Returns the timeout of a server's check. Without <c>timeout check</c>, HAProxy limits the whole check to <c>inter</c>. <c>timeout
    /// check</c> starts only once the connection is established, so it does not apply to a check that only connects (HAProxy manual,
    /// timeout check).
    /// </summary>
    private TimeSpan TimeoutOf(ServerImport server)
    {
        if (ImportDurations.TryParse(section.Consume("timeout", "check")?[2] ?? "", 1) is not { Ticks: > 0 } timeout)
            return IntervalOf(server);
        return SendsData() ? timeout : ConnectTimeoutOf(server);
    }

    private bool SendsData() => FindCheckOption()?[1] is { } option
        && (option != "tcp-check" || FirstConnectionRules(option).Any(line => line[1] != "connect"));

    private TimeSpan ConnectTimeoutOf(ServerImport server) =>
        ImportDurations.TryParse(section.FindLast("timeout", "connect")?[2] ?? "", 1) is { Ticks: > 0 } connect
        && connect < IntervalOf(server)
            ? connect
            : IntervalOf(server);

    private static TimeSpan IntervalOf(ServerImport server) =>
        ImportDurations.TryParse(server.GetOption("inter") ?? "", 1) ?? TimeSpan.FromSeconds(2);
}
