using System.Text.RegularExpressions;
using HaActors.Config.Tls;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>
/// Reads the probe of a <c>check</c> block. All keys are read regardless of the type, so that one pass finds every error. A key that does
/// not apply to the type is an error if it is set in the block itself rather than inherited from defaults.
/// </summary>
internal static partial class ProbeReader
{
    private const string DefaultUser = "haactors";

    private const string CommandRule = "must be the absolute path of a program";

    private enum CheckType
    {
        Tcp,
        Tls,
        Http,
        Https,
        Grpc,
        Smtp,
        Lmtp,
        Pop3,
        Imap,
        Redis,
        Postgresql,
        Mysql,
        Ldap,
        Dns,
        Icmp,
        Udp,
        SendExpect,
        Program,
    }

    private static readonly Dictionary<string, CheckType> Types = Enum.GetValues<CheckType>().ToDictionary(KeywordOf);

    private static readonly CheckType[] Mail = [CheckType.Smtp, CheckType.Lmtp, CheckType.Pop3, CheckType.Imap];

    private static readonly CheckType[] Databases = [CheckType.Redis, CheckType.Postgresql, CheckType.Mysql];

    private static readonly CheckType[] Http = [CheckType.Http, CheckType.Https];

    private static readonly CheckType[] OptionalTls =
        [CheckType.Grpc, .. Mail, CheckType.Redis, CheckType.Postgresql, CheckType.Mysql, CheckType.Ldap, CheckType.SendExpect];

    private static readonly CheckType[] Connecting = [.. Enum.GetValues<CheckType>().Where(type => type != CheckType.Program)];

    private static readonly CheckType[] AnyTls = [CheckType.Tls, CheckType.Https, .. OptionalTls];

    /// <summary>The check types that each key applies to. Unlisted keys apply to all.</summary>
    private static readonly Dictionary<string, CheckType[]> KeyTypes = new()
    {
        ["addr"] = Connecting,
        ["port"] = [.. Connecting.Where(type => type != CheckType.Icmp)],
        ["send-proxy"] = [CheckType.Tls, .. Http, .. OptionalTls],
        ["method"] = Http,
        ["request-form"] = Http,
        ["hello-only"] = [CheckType.Tls],
        ["uri"] = Http,
        ["host"] = Http,
        ["expect-status"] = Http,
        ["detect-tls"] = [CheckType.Http],
        ["disable-on-404"] = Http,
        ["accept-invalid-response"] = Http,
        ["headers"] = Http,
        ["body"] = Http,
        ["expect-string"] = Http,
        ["expect-body"] = Http,
        ["expect-regex"] = Http,
        ["standby-string"] = [.. Http, CheckType.SendExpect],
        ["service"] = [CheckType.Grpc],
        ["query"] = [CheckType.Dns],
        ["query-type"] = [CheckType.Dns],
        ["expect-rcode"] = [CheckType.Dns],
        ["expect-answer"] = [CheckType.Dns],
        ["transport"] = [CheckType.Dns],
        ["tls"] = OptionalTls,
        ["sni"] = AnyTls,
        ["verify"] = AnyTls,
        ["ca-file"] = AnyTls,
        ["expiry-warning"] = AnyTls,
        ["helo"] = [CheckType.Smtp, CheckType.Lmtp],
        ["user"] = [.. Mail, CheckType.Redis, CheckType.Postgresql, CheckType.Mysql, CheckType.Ldap],
        ["password"] = [.. Mail, CheckType.Redis, CheckType.Postgresql, CheckType.Mysql, CheckType.Ldap],
        ["role"] = Databases,
        ["max-lag"] = Databases,
        ["full-warning"] = Databases,
        ["max-loss"] = [CheckType.Mysql],
        ["on-blocked-writer"] = [CheckType.Mysql],
        ["sentinels"] = [CheckType.Redis],
        ["sentinel-name"] = [CheckType.Redis],
        ["sentinel-user"] = [CheckType.Redis],
        ["sentinel-password"] = [CheckType.Redis],
        ["patroni-port"] = [CheckType.Postgresql],
        ["patroni-tls"] = [CheckType.Postgresql],
        ["database"] = [CheckType.Postgresql],
        ["script"] = [CheckType.SendExpect],
        ["command"] = [CheckType.Program],
        ["arguments"] = [CheckType.Program],
        [ScriptUserReader.Key] = [CheckType.Program],
        ["kill-after"] = [CheckType.Program],
    };

    private static readonly TimeSpan MinKillAfter = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxKillAfter = TimeSpan.FromMinutes(1);

    private static readonly Dictionary<string, TlsUse> TlsUses = new()
    {
        ["none"] = TlsUse.None,
        ["implicit"] = TlsUse.Implicit,
        ["starttls"] = TlsUse.StartTls,
    };

    public static ProbeSettings Read(Section section, bool areDefaults)
    {
        var type = section.GetChoice("type", Types);
        var use = ReadTlsUse(section, type);
        var tls = TlsReader.Read(section);
        var tlsIfUsed = use == TlsUse.None ? null : tls;
        var isHelloOnly = ReadHelloOnly(section, type, tls);
        var standby = section.GetMatchingText("standby-string", PrintablePattern(), "must have no control characters");
        var http = HttpCheckReader.Read(section) with { StandbyText = standby };
        var dns = DnsCheckReader.Read(section);
        var service = section.GetMatchingText("service", ServiceNamePattern(), "must have up to 200 characters, and no control characters");
        var helo = section.GetMatchingText("helo", HostPattern(), "must be a host name");
        var user = section.GetMatchingText("user", PrintablePattern(), "must have no control characters");
        var password = section.GetMatchingText("password", PrintablePattern(), "must have no control characters");
        var script = ScriptReader.Read(section, type == CheckType.SendExpect);
        var program = ReadProgram(section, type == CheckType.Program);
        var sentinel = FailoverManagerReader.ReadSentinel(section, tlsIfUsed, areDefaults);
        var patroni = FailoverManagerReader.ReadPatroni(section, tls, areDefaults);
        var role = RoleReader.Read(section, Databases.Contains(type), type switch
        {
            CheckType.Redis => sentinel,
            CheckType.Postgresql => patroni,
            _ => null,
        });
        var database = section.GetMatchingText("database", PrintablePattern(), "must not contain control characters");
        foreach (var (key, types) in KeyTypes)
        {
            // Every check applies role = any.
            if (!areDefaults && section.FindOwn(key) is { } own && !types.Contains(type)
                && !(key == "role" && section.GetText(key) == "any"))
            {
                section.Reading.Fail(own,
                    $"must not be given for type {KeywordOf(type)}; it applies only to {string.Join(", ", types.Select(KeywordOf))}");
            }
        }

        if ((Mail.Contains(type) || type == CheckType.Ldap) && user.Length == 0 != (password.Length == 0))
            section.Reading.Fail($"{section.Path}.user", user, "must be given together with password; set both or neither", section.Source);
        if (!areDefaults && Mail.Contains(type) && user.Length > 0 && use == TlsUse.None)
        {
            section.Reading.Warnings.Add($"{section.Path}: the check logs in without TLS, which mail servers usually reject. "
                + "Set tls = starttls, and sni to the name in the server's certificate.");
        }

        return type switch
        {
            CheckType.Tls => new TlsProbeSettings(tls) { IsHelloOnly = isHelloOnly },
            CheckType.Http => http,
            CheckType.Https => http with { Tls = tls },
            CheckType.Grpc => new GrpcProbeSettings(service, tlsIfUsed),
            CheckType.Smtp => MailProbe(MailProtocol.Smtp),
            CheckType.Lmtp => MailProbe(MailProtocol.Lmtp),
            CheckType.Pop3 => MailProbe(MailProtocol.Pop3),
            CheckType.Imap => MailProbe(MailProtocol.Imap),
            CheckType.Redis => new RedisProbeSettings(NullIfEmpty(user), NullIfEmpty(password), tlsIfUsed) { Role = role },
            CheckType.Postgresql => new PostgresqlProbeSettings(NullIfEmpty(user) ?? DefaultUser, tlsIfUsed)
            {
                Password = NullIfEmpty(password),
                Database = NullIfEmpty(database),
                Role = role,
            },
            CheckType.Mysql =>
                new MysqlProbeSettings(NullIfEmpty(user) ?? DefaultUser, tlsIfUsed) { Password = NullIfEmpty(password), Role = role },
            CheckType.Ldap => new LdapProbeSettings(user, password, use, tlsIfUsed),
            CheckType.Dns => dns,
            CheckType.Icmp => new IcmpProbeSettings(),
            CheckType.Udp => new UdpProbeSettings(),
            CheckType.SendExpect => new ScriptProbeSettings(script, tlsIfUsed) { StandbyText = standby },
            CheckType.Program => program,
            _ => new TcpProbeSettings(),
        };

        MailProbeSettings MailProbe(MailProtocol protocol) =>
            new(protocol, helo, use, tlsIfUsed, user.Length == 0 ? null : new Login(user, password));
    }

    private static bool ReadHelloOnly(Section section, CheckType type, TlsSettings tls)
    {
        var isHelloOnly = section.GetBool("hello-only");
        if (isHelloOnly && type == CheckType.Tls && (tls.Verify || section.FindOwn("sni") is not null))
            section.Reading.Fail(section.GetScalar("hello-only")!, "needs verify = none and no sni: the handshake is not completed");
        return isHelloOnly;
    }

    private static TlsUse ReadTlsUse(Section section, CheckType type)
    {
        var use = section.GetChoice("tls", TlsUses);
        var isSupported = type switch
        {
            CheckType.Grpc or CheckType.Redis or CheckType.SendExpect => use != TlsUse.StartTls,
            CheckType.Postgresql or CheckType.Mysql => use != TlsUse.Implicit,
            _ => true,
        };
        if (!isSupported && section.GetScalar("tls") is { } scalar)
        {
            section.Reading.Fail(
                scalar,
                $"must be none or {(type is CheckType.Postgresql or CheckType.Mysql ? "starttls" : "implicit")} for type "
                + $"{KeywordOf(type)}");
        }

        return use;
    }

    private static ProgramProbeSettings ReadProgram(Section section, bool isRequired)
    {
        var command = section.GetScalar("command");
        if (command is { Text.Length: > 0 } && !command.Text.StartsWith('/'))
            section.Reading.Fail(command, CommandRule);
        else if (isRequired && command is not { Text.Length: > 0 })
            section.Reading.Fail($"{section.Path}.command", null, CommandRule, section.Source);
        return new ProgramProbeSettings(
            command?.Text ?? "",
            [.. section.GetList("arguments").Select(argument => argument.Text)],
            section.GetDuration("kill-after", MinKillAfter, MaxKillAfter))
        {
            User = ScriptUserReader.Read(section),
        };
    }

    private static string KeywordOf(CheckType type) => type == CheckType.SendExpect ? "send-expect" : type.ToString().ToLowerInvariant();

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    [GeneratedRegex(@"^[A-Za-z0-9._:\[\]-]+\z")]
    private static partial Regex HostPattern();

    [GeneratedRegex(@"^\P{Cc}{0,200}\z")]
    private static partial Regex ServiceNamePattern();

    // Rejects control characters, because a line break in a name or password would allow command injection into the checked server's
    // protocol.
    [GeneratedRegex(@"^\P{Cc}*\z")]
    private static partial Regex PrintablePattern();
}
