namespace HaActors.Lab.Network;

/// <summary>The real keepalived, with one VRRP instance.</summary>
public static class LabKeepalived
{
    public static bool IsInstalled => File.Exists("/usr/sbin/keepalived");

    /// <param name="version">The VRRP version.</param>
    /// <param name="instance">The lines of its <c>vrrp_instance</c>, except the interface.</param>
    public static LabRouter Start(string host, int version, string instance)
    {
        var path = WriteConfig(host, version, instance);
        // A killed keepalived leaves its pid files. If the pid has been reused, a new keepalived process would conclude that keepalived is
        // already running.
        File.Delete($"{path}.pid");
        File.Delete($"{path}-vrrp.pid");
        return LabRouter.Start(host, "keepalived", "-n", "-l", "-P", "-f", $"{path}.conf", "-p", $"{path}.pid", "-r", $"{path}-vrrp.pid");
    }

    /// <summary>Makes a running keepalived read new lines.</summary>
    public static void Reload(string host, int version, string instance) =>
        Shell.Run("sh", "-c", "kill -HUP $(cat \"$0\")", $"{WriteConfig(host, version, instance)}.pid");

    /// <returns>The path of its files, without an extension.</returns>
    private static string WriteConfig(string host, int version, string instance)
    {
        var path = Path.Combine(LabNetwork.StateFolder, $"{host}-keepalived");
        // By default the kernel kills a real-time keepalived that runs for 10 ms without sleeping, which happens on a busy machine.
        File.WriteAllText($"{path}.conf", $$"""
            global_defs {
                vrrp_version {{version}}
                vrrp_rt_priority 50
                vrrp_rlimit_rttime 1000000
            }
            vrrp_instance {{host}} {
                interface eth0
                {{instance}}
            }

            """);
        return path;
    }
}
