using HaActors.Bench.Health;

namespace HaActors.Bench.Throughput;

/// <summary>The same services for each proxy, on consecutive ports in the order of <see cref="Workload.All"/>.</summary>
internal sealed class ThroughputConfigs(int firstPort, string certificate)
{
    public const int WebPort = 8080, UploadPort = 8081, ImapPort = 8143, RedisPort = 6379, PostgresPort = 5432;

    private const string Host = LoopbackNamespace.Address;

    public string Node => $$"""
        ha.log.level = warning
        ha.frontend-defaults { mode = http, log = false, maxconn = 4000 }
        ha.backend-defaults.http-reuse = always
        ha.frontends {
          http { bind = "{{Bind("http")}}", backend = web }
          tls { bind = ["{{Bind("h2")}}", "{{Bind("tls")}}"], backend = web, tls.certificates = ["{{certificate}}"] }
          queue { bind = "{{Bind("queue")}}", backend = queue }
          upload { bind = "{{Bind("upload")}}", backend = upload, tls.certificates = ["{{certificate}}"] }
          cache { bind = "{{Bind("cache")}}", backend = cache }
          redis { bind = "{{Bind("redis")}}", mode = tcp, backend = redis }
          postgres { bind = "{{Bind("postgres")}}", mode = tcp, backend = postgres }
          imap { bind = "{{Bind("imap")}}", mode = tcp, backend = imap, tls.certificates = ["{{certificate}}"] }
        }
        ha.backends {
          web.servers.s.address = "{{Host}}:{{WebPort}}"
          queue.servers.s { address = "{{Host}}:{{WebPort}}", maxconn = 4 }
          upload.servers.s.address = "{{Host}}:{{UploadPort}}"
          cache { cache.enabled = on, servers.s.address = "{{Host}}:{{WebPort}}" }
          redis.servers.s.address = "{{Host}}:{{RedisPort}}"
          postgres.servers.s.address = "{{Host}}:{{PostgresPort}}"
          imap.servers.s.address = "{{Host}}:{{ImapPort}}"
        }
        """;

    public string Haproxy => $"""
        http-reuse always
        cache pages
          total-max-size 16
          max-age 3600
        listen web
          bind {Bind("http")}
          bind {Bind("h2")},{Bind("tls")} ssl crt {certificate} alpn h2,http/1.1
          server s {Host}:{WebPort}
        listen queue
          bind {Bind("queue")}
          server s {Host}:{WebPort} maxconn 4
        listen upload
          bind {Bind("upload")} ssl crt {certificate} alpn h2
          server s {Host}:{UploadPort}
        listen cache
          bind {Bind("cache")}
          http-request cache-use pages
          http-response cache-store pages
          server s {Host}:{WebPort}
        listen redis
          mode tcp
          bind {Bind("redis")}
          server s {Host}:{RedisPort}
        listen postgres
          mode tcp
          bind {Bind("postgres")}
          server s {Host}:{PostgresPort}
        listen imap
          mode tcp
          bind {Bind("imap")} ssl crt {certificate}
          server s {Host}:{ImapPort}
        """;

    public string Nginx => $$"""
        http {
          access_log off; keepalive_requests 100000000; {{NginxTls}}
          proxy_http_version 1.1; proxy_set_header Connection ""; client_body_buffer_size 128k;
          client_body_temp_path body; proxy_temp_path proxy; proxy_cache_path cache keys_zone=pages:1m; open_file_cache max=10;
          upstream web { server {{Host}}:{{WebPort}}; keepalive 256; keepalive_requests 100000000; }
          upstream upload { server {{Host}}:{{UploadPort}}; keepalive 256; keepalive_requests 100000000; }
          server {
            listen {{Bind("http")}}; listen {{Bind("h2")}} ssl http2; listen {{Bind("tls")}} ssl;
            location / { proxy_pass http://web; }
          }
          server { listen {{Bind("upload")}} ssl http2; location / { proxy_pass http://upload; } }
          server { listen {{Bind("cache")}}; location / { proxy_cache pages; proxy_pass http://web; } }
        }
        stream {
          {{NginxTls}}
          server { listen {{Bind("redis")}}; proxy_pass {{Host}}:{{RedisPort}}; }
          server { listen {{Bind("postgres")}}; proxy_pass {{Host}}:{{PostgresPort}}; }
          server { listen {{Bind("imap")}} ssl; proxy_pass {{Host}}:{{ImapPort}}; }
        }
        """;

    private string NginxTls => $"ssl_protocols TLSv1.3; ssl_certificate {certificate}; ssl_certificate_key {certificate};";

    private string Bind(string row) => $"{Host}:{firstPort + Array.FindIndex(Workload.All, each => each.Name == row)}";
}
