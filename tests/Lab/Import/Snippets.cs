namespace HaActors.Lab.Tests.Import;

/// <summary>Common directives that fit a frontend or a backend in mode http, and requests that exercise them.</summary>
internal static class Snippets
{
    public static readonly string[] Requests =
    [
        "GET /", "GET /session", "GET /missing", "HEAD /acme/token", "GET /acme/token", "GET /admin/users?id=7", "GET /old/page?a=1",
        "GET /api/items?lang=de X-Debug-Level: 2 | X-Forwarded-For: 198.51.100.7 | Cookie: id=a~1", "GET /info", "GET /docs?x=1",
        "OPTIONS /api/items Origin: https://app.example.com", "OPTIONS /", "DELETE /api/items from 127.0.0.2",
    ];

    /// <summary>Without these, clients and servers still work. A printed difference is enough.</summary>
    public static readonly string[] Tolerable =
    [
        "http-request reject if { method DELETE }",
        "http-request set-header X-Request-Start t=%Ts",
    ];

    public static readonly string[] ForBackends =
    [
        "cookie SERVER insert indirect nocache",
        "cookie SERVER insert httponly secure",
        "cookie id prefix",
        "cookie id rewrite",
        "http-send-name-header X-Target",
    ];

    public static readonly string[] All =
    [
        .. Tolerable,
        .. ForBackends,
        "option forwardfor",
        "option forwardfor except 127.0.0.2 header X-Client",
        "option forwardfor if-none",
        "option originalto",
        "option http-server-close",
        "http-request set-src hdr(x-forwarded-for)\nhttp-request set-header X-Source %[src]",
        "http-request set-header X-Forwarded-Proto https if !{ ssl_fc }",
        "http-request set-header X-Real-IP %[src]",
        "http-request set-header X-Hash %[path,sha1,hex]",
        "http-request set-header X-Query %[query]",
        "http-request add-header X-Path %[path]",
        "http-request set-header X-Language %[url_param(lang)]",
        "http-request set-header Host internal.example.com",
        "http-request del-header X-Forwarded-For",
        "http-request del-header X-Debug -m beg",
        "http-request replace-header Cookie id=(.*) session=\\1",
        "http-request replace-value X-Forwarded-For ^198(.*) 10\\1",
        "http-request set-path /v2%[path] if { path_beg /api }",
        "http-request replace-path ^/old/(.*) /new/\\1",
        "http-request set-query lang=en",
        "http-request set-method POST if { path /info }",
        "http-request allow if { src 127.0.0.2 }",
        "http-request deny if { path_beg /admin }",
        "http-request deny deny_status 405 if { method DELETE }",
        "http-request deny status 429 content-type text/plain lf-string \"OWN PAGE %[src]\" if { method DELETE }",
        "http-request auth realm staff if { path_beg /admin }",
        "http-request redirect prefix https://new.example.com code 301 if { path_beg /old }",
        "http-request redirect location /login set-cookie seen=1 if { path /info }",
        "http-request redirect prefix / drop-query append-slash if { path /docs }",
        "http-request redirect scheme https append-slash if { path /docs /info }",
        "redirect scheme https if { path /docs }",
        "http-request return status 200 content-type application/json string '{\"a\": 1}' hdr X-Frame-Options own if { path /info }",
        "http-request return content-type text/plain lf-string \"%[path,field(-1,/)].print\\n\" if { path_beg /acme/ }",
        "http-request return content-type text/plain lf-string \"é 5%% <%[hdr(absent)]>  %ci\" if { path /info }",
        "http-request return content-type text/plain lf-string %[path,base64] if { path /info }",
        "http-request return status 204 hdr Access-Control-Allow-Origin %[req.hdr(origin)] hdr Vary Origin if METH_OPTIONS",
        "http-response set-header X-Frame-Options DENY",
        "http-response del-header Server",
        "http-response add-header X-Missing yes if { status 404 }",
        "http-response replace-header Set-Cookie (.*) '\\1; Secure'",
        "http-response replace-header Set-Cookie ^(?!.*Secure)(.*)$ \\1;Secure",
        "http-response set-status 410 if { status 404 }",
        "http-response set-header X-Docs yes if { path /docs }",
        "http-response allow if { status 404 }",
        "http-after-response set-header Strict-Transport-Security \"max-age=600; preload\"",
        "http-after-response set-header X-Frame-Options SAMEORIGIN",
        "http-after-response add-header X-Moved yes if { status 301 302 }",
        "http-after-response replace-header Location ^https:(.*) http:\\1",
        "http-after-response del-header X-Powered-By",
        "http-request set-var(txn.from) hdr(origin)\nhttp-after-response set-header X-From %[var(txn.from)] if { var(txn.from) -m found }",
        "http-request set-var(req.path) path\nhttp-response set-header X-Was a%[var(req.path)]",
    ];
}
