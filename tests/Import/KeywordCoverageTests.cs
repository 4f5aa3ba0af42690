using System.Text.RegularExpressions;
using HaActors.Import.Haproxy;
using HaActors.Import.Keepalived;

namespace HaActors.Import.Tests;

/// <summary>Adds each keyword of HAProxy and keepalived to a small file. None may vanish without a trace.</summary>
[Trait("Tier", "Full")]
public sealed partial class KeywordCoverageTests
{
    // <SCOPE> marks where the keywords of a scope go. Features are switched on so that their options take effect.
    private const string Haproxy = """
        global
            log 127.0.0.1 local0
            <global>
        listen web
            mode http
            timeout client 30s
            timeout server 30s
            bind *:443 ssl crt site.pem ca-file ca.pem verify optional <bind>
            option httpchk GET /alive
            <proxy>
            <action>
            <fetch>
            <converter>
            server a 10.0.10.4:80 check ssl verifyhost a.test agent-check agent-port 99 <server>
        """;

    private const string Keepalived = """
        global_defs {
            notification_email { root@example.org }
            <global_defs>
        }
        vrrp_script s {
            script /bin/true
            <vrrp_script>
        }
        vrrp_track_process p {
            process cron
            <vrrp_track_process>
        }
        track_file f {
            file /run/f
            <track_file>
        }
        vrrp_sync_group g {
            group { a }
            <vrrp_sync_group>
        }
        vrrp_instance a {
            interface eth0
            virtual_router_id 51
            virtual_ipaddress { 10.0.10.9/16 }
            track_script { s }
            track_process { p }
            track_file { f }
            <vrrp_instance>
        }
        virtual_server 10.0.10.9 80 {
            real_server 10.0.10.4 80 {
                HTTP_GET {
                    url { path / }
                    <checker>
                }
                <real_server>
            }
            <virtual_server>
        }
        <top>
        """;

    // These are translated, but repeat what the small file already says or only modify a setting that it lacks.
    private static readonly Dictionary<string, string[]> Redundant = new()
    {
        ["proxy"] =
        [
            "option httplog", "option tcplog", "tcp-check connect", "tcp-request inspect-delay 7", "unique-id-header 7",
            "compression offload",
        ],
        ["bind"] = ["ssl", "no-strict-sni", "tls-tickets", "v4v6", "v6only"],
        ["server"] =
        [
            "ssl", "check", "check-ssl", "check-send-proxy", "agent-check", "enabled", "no-backup", "no-send-proxy", "no-send-proxy-v2",
            "no-send-proxy-v2-ssl", "no-send-proxy-v2-ssl-cn", "check-sni-auto", "no-check-sni-auto",
        ],
        ["top"] = ["global_defs", "vrrp_sync_group 7"],
        ["global_defs"] = ["router_id 7", "vmac_prefix 7"],

        // The values of these fetches are known at import time, and are not 7.
        ["fetch"] =
        [
            "always_false", "always_true", "bool", "dst_port", "fe_name", "ipv4", "ipv6", "req.proto_http", "req_proto_http", "ssl_fc",
            "str", "wait_end",
        ],
    };

    public static TheoryData<string, string> Scopes()
    {
        var scopes = new TheoryData<string, string>();
        foreach (var program in new[] { "haproxy", "keepalived" })
        {
            foreach (var scope in Keywords(program))
                scopes.Add(program, scope.Key);
        }

        return scopes;
    }

    [Theory]
    [MemberData(nameof(Scopes))]
    public void Every_keyword_either_affects_the_import_or_produces_a_warning_or_is_listed_as_having_no_effect(string program, string scope)
    {
        var notes = program == "haproxy" ? HaproxyKeywords.Notes : KeepalivedKeywords.Notes;
        var noteScope = scope switch { "proxy" => "listen", "checker" => "HTTP_GET", "top" => KeepalivedKeywords.TopLevel, _ => scope };
        var before = Import(program, scope, "");

        var silent = Keywords(program)[scope].Append("future-keyword")
            .Where(keyword => keyword.StartsWith("tcp-check", StringComparison.Ordinal)
                ? Import(program, scope, $"option tcp-check\n{keyword}") == Import(program, scope, "option tcp-check\n")
                : Import(program, scope, LineFor(scope, keyword)) == before)
            .Where(keyword => !notes.Any(note => note.Grade is null && note.Match(noteScope, keyword.Split(' ')) > 0))
            .Except(Redundant.GetValueOrDefault(scope, []));

        Assert.True(!silent.Any(), string.Join(", ", silent));
    }

    [Theory]
    [InlineData("haproxy", Haproxy)]
    [InlineData("keepalived", Keepalived)]
    public void Unknown_option_appended_to_any_line_is_not_silently_ignored(string program, string template)
    {
        var lines = Marker().Replace(template, "").Split('\n');
        var before = Import(program, string.Join('\n', lines));

        Assert.All(Enumerable.Range(0, lines.Length), changed => Assert.NotEqual(
            before, Import(program, string.Join('\n', lines.Select((line, i) => i == changed ? $"{line} future-option 7" : line)))));
    }

    private static string LineFor(string scope, string keyword) => scope switch
    {
        "action" => $"http-request {keyword}",
        "fetch" => $"http-request deny if {{ {keyword} 7 }}",
        "converter" => $"http-request deny if {{ path,{keyword} 7 }}",
        _ => keyword,
    };

    private static ILookup<string, string> Keywords(string program) =>
        (from line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Keywords", $"{program}.txt")).Skip(1)
         let parts = line.Split(": ", 2)
         from keyword in parts[1].Split(", ")
         select (Scope: parts[0], Keyword: keyword)).ToLookup(each => each.Scope, each => each.Keyword);

    private static string Import(string program, string scope, string line) =>
        Import(program, Marker().Replace(program == "haproxy" ? Haproxy : Keepalived, marker => marker.Value == $"<{scope}>" ? line : ""));

    private static string Import(string program, string text)
    {
        var (ha, warnings) = (new HoconBlock(), new ImportWarnings());
        if (program == "haproxy")
            TransparentBinds.Report(HaproxyImport.Read([(program, text)], ha, warnings).Sections, ha, warnings);
        else
            KeepalivedImport.Read(program, text, ha, warnings, interfaces: null, home: null);
        using var output = new StringWriter();
        warnings.Write(output);
        return $"{ha}{output}";
    }

    [GeneratedRegex(@"<\w+>")]
    private static partial Regex Marker();
}
