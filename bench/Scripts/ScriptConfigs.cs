using System.Net;
using System.Security.Cryptography;
using System.Text;
using HaActors.Bench.Proxy;

namespace HaActors.Bench.Scripts;

/// <summary>The frontends of a contender. A frontend's port is the contender's first port plus this value.</summary>
internal enum ScriptJob
{
    None,
    Header,
    SignedUrl,
    Cookie,

    /// <summary>Only HaActors has it. It never ends for <see cref="ScriptConfigs.RunawayPath"/>.</summary>
    Runaway,
}

/// <summary>The same three scripts for each contender: set a header, verify a signed URL, and choose a backend by a cookie.</summary>
internal sealed class ScriptConfigs(Workspace workspace, IPEndPoint first)
{
    public const string Cookie = "cookie: theme=dark; group=b";
    public const string RunawayPath = "/runaway";

    private const string Key = "0123456789abcdef0123456789abcdef";
    private const string Expires = "4102444800";

    private static readonly (ScriptJob Job, string Body)[] OwnScripts =
    [
        (ScriptJob.Header, """ha.set_header("X-Tenant", ha.header("Host"):match("^[^.]+"))"""),
        (ScriptJob.SignedUrl, """
            local expires = ha.param("expires") or ""
            local signature = ha.hmac("links", "sha256", expires .. " " .. ha.sent_path())
            if not ha.equal(ha.param("signature"), signature) or (tonumber(expires) or 0) < ha.now() then ha.deny() end
            """),
        (ScriptJob.Cookie, """ha.use_backend(ha.cookie("group") == "b" and "b" or "a")"""),
        (ScriptJob.Runaway, $"""while ha.sent_path() == "{RunawayPath}" do end"""),
    ];

    /// <summary>The target of all requests.</summary>
    public static string SignedPath { get; } = $"/100?expires={Expires}&signature="
        + Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.ASCII.GetBytes(Key), Encoding.ASCII.GetBytes($"{Expires} /100")));

    public string HaActors => $$"""
        ha {
          cluster { name = ha, seeds = {{workspace.Cluster.Seeds}} }
          placement.return-home = true
          vips.web { id = 100, addresses = ["{{first.Address}}/{{BenchNetwork.PrefixLength}}"], home = {{workspace.Cluster.Nodes[0].Name}} }
          log.level = warning
          frontend-defaults { mode = http, log = false, forwarded-for = true, forwarded-proto = false }
          frontends.none { bind = "{{AddressOf(ScriptJob.None)}}", backend = a }
          backends.a { http-reuse = always, servers = ["{{Endpoints.Web[0]}}"] }
          backends.b { http-reuse = always, servers = ["{{Endpoints.Web[1]}}"] }
          {{string.Join('\n', OwnScripts.Select(script => FormatOwn(script.Job, script.Body)))}}
        }
        """;

    public string HaProxy => $$"""
        global
            nbthread 1
            maxconn 1000
            tune.lua.bool-sample-conversion normal
            lua-load-per-thread {{workspace.WriteFile("haproxy.lua", HaProxyLua)}}
        defaults
            mode http
            http-reuse always
            option forwardfor
            timeout connect 5s
            timeout client 120s
            timeout server 120s
        frontend none
            bind {{AddressOf(ScriptJob.None)}}
            default_backend a
        frontend header
            bind {{AddressOf(ScriptJob.Header)}}
            http-request lua.tenant
            default_backend a
        frontend signed
            bind {{AddressOf(ScriptJob.SignedUrl)}}
            http-request lua.signed
            default_backend a
        frontend cookie
            bind {{AddressOf(ScriptJob.Cookie)}}
            use_backend %[lua.group]
        backend a
            server s {{Endpoints.Web[0]}}
        backend b
            server s {{Endpoints.Web[1]}}

        """;

    public string Nginx => $$"""
        {{NginxModules.Prepare("http_js")}}
        daemon off;
        master_process off;
        pid {{workspace.Folder}}/njs.pid;
        error_log stderr;
        events { worker_connections 1000; }
        http {
            access_log off;
            keepalive_requests 100000000;
            proxy_http_version 1.1;
            proxy_buffering off;
            {{NginxHeaders}}
            js_import main from {{workspace.WriteFile("main.js", Njs)}};
            js_set $tenant main.tenant;
            js_set $signed main.signed;
            js_set $group main.group;
            upstream a { server {{Endpoints.Web[0]}}; keepalive 256; keepalive_requests 100000000; }
            upstream b { server {{Endpoints.Web[1]}}; keepalive 256; keepalive_requests 100000000; }
            server { listen {{AddressOf(ScriptJob.None)}}; location / { proxy_pass http://a; } }
            server {
                listen {{AddressOf(ScriptJob.Header)}};
                location / { {{NginxHeaders}} proxy_set_header X-Tenant $tenant; proxy_pass http://a; }
            }
            server { listen {{AddressOf(ScriptJob.SignedUrl)}}; location / { if ($signed = no) { return 403; } proxy_pass http://a; } }
            server { listen {{AddressOf(ScriptJob.Cookie)}}; location / { proxy_pass http://$group; } }
        }
        """;

    private static string NginxHeaders =>
        """proxy_set_header Connection ""; proxy_set_header Host $host; proxy_set_header X-Forwarded-For $remote_addr;""";

    private static string HaProxyLua => $$"""
        core.register_action("tenant", { "http-req" }, function(txn)
          txn.http:req_set_header("X-Tenant", txn.sf:req_hdr("host"):match("^[^.]+"))
        end)
        core.register_action("signed", { "http-req" }, function(txn)
          local expires = txn.sf:url_param("expires")
          local digest = txn.sc:hmac(expires .. " " .. txn.sf:path(), "sha256", "{{Convert.ToBase64String(Encoding.ASCII.GetBytes(Key))}}")
          if txn.sf:url_param("signature") ~= txn.sc:hex(digest):lower() or (tonumber(expires) or 0) < core.now().sec then
            return act.DENY
          end
        end)
        core.register_fetches("group", function(txn) return txn.sf:req_cook("group") == "b" and "b" or "a" end)
        """;

    private static string Njs => $$"""
        import crypto from "crypto";
        function tenant(r) { return r.headersIn.Host.match(/^[^.]+/)[0]; }
        function signed(r) {
          const signature = crypto.createHmac("sha256", "{{Key}}").update(r.args.expires + " " + r.uri).digest("hex");
          return r.args.signature === signature && Number(r.args.expires) >= Date.now() / 1000 ? "yes" : "no";
        }
        function group(r) { return r.variables.cookie_group === "b" ? "b" : "a"; }
        export default { tenant, signed, group };
        """;

    private IPEndPoint AddressOf(ScriptJob job) => new(first.Address, first.Port + (int)job);

    private string FormatOwn(ScriptJob job, string body)
    {
        var name = $"{job}".ToLowerInvariant();
        var file = workspace.WriteFile($"{name}.lua", $"function on_request()\n{body}\nend\n");
        return $$"""
            scripts.{{name}} { file = "{{file}}", backends = [a, b], keys.links = "{{workspace.WriteFile("links.secret", Key)}}" }
            frontends.{{name}} { bind = "{{AddressOf(job)}}", backend = a, rules = ["script {{name}}"] }
            """;
    }
}
