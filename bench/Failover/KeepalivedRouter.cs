using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>keepalived, one VRRP instance per host, with descending priorities.</summary>
/// <param name="globals">Lines for global_defs.</param>
/// <param name="advertInterval">advert_int, in seconds.</param>
internal sealed class KeepalivedRouter(string name, string globals, string advertInterval) : Router
{
    private const string Program = "keepalived";
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    public override string Name => name;

    public override void Start(string host)
    {
        var path = Path.Combine(LabNetwork.StateFolder, $"{host}-keepalived");
        var priority = 200 - (50 * Array.IndexOf(Segment.Hosts, host));
        File.WriteAllText($"{path}.conf", $$"""
            global_defs {
                router_id {{host}}
                {{globals}}
            }
            vrrp_instance web {
                state BACKUP
                interface eth0
                virtual_router_id 51
                priority {{priority}}
                advert_int {{advertInterval}}
                virtual_ipaddress {
                    {{Segment.Address}}/24
                }
            }

            """);
        // A killed keepalived leaves its pid files. If the pid has been reused, a new keepalived process would conclude that keepalived is
        // already running.
        File.Delete($"{path}.pid");
        File.Delete($"{path}-vrrp.pid");
        Launch(host, Program, "-n", "-l", "-P", "-f", $"{path}.conf", "-p", $"{path}.pid", "-r", $"{path}-vrrp.pid");
    }

    public override void Kill(string host) => Signal(host, Program, LabNative.SigKill);

    public override void Stop(string host)
    {
        Signal(host, Program, LabNative.SigTerm);
        if (!SpinWait.SpinUntil(() => !FindProcesses(host, Program).Any(), StopTimeout))
            throw new BenchException($"keepalived on {host} did not exit");
    }
}
