namespace HaActors.Bench.Idle;

/// <summary>HAProxy and keepalived on each host, with default intervals. Like a node, HAProxy checks the shared server once.</summary>
internal sealed class HaproxySite(string lab) : IdleSite(lab)
{
    protected override string[][] Configure(string host, int sites)
    {
        var haproxy = Write($"{host}.cfg", $"""
            global
              maxconn 4000
            defaults
              mode http
              timeout connect 5s
              timeout client 30s
              timeout server 30s
            frontend www
              bind :80
              use_backend %[req.hdr(host),lower]
            backend checks
              server s {Server} check
            {ForEachSite(sites, site => $"backend {site}\n  server s {Server} track checks/s")}
            """);
        var keepalived = Write($"{host}.conf", $$"""
            vrrp_instance web {
                interface eth0
                virtual_router_id 51
                priority {{(host == Hosts[0] ? 200 : 100)}}
                virtual_ipaddress {
                    {{Vip}}/24
                }
            }
            """);
        return
        [
            ["haproxy", "-db", "-f", haproxy],
            ["keepalived", "-n", "-l", "-P", "-f", keepalived, "-p", PathOf($"{host}.pid"), "-r", PathOf($"{host}-vrrp.pid")],
        ];
    }
}
