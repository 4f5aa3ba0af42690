using System.Diagnostics;

namespace HaActors.Bench.Proxy;

/// <summary>The contenders' backend server: nginx with one process, on a host of its own.</summary>
internal sealed class Origin(Workspace workspace) : IDisposable
{
    private readonly Process _web =
        StartOnOtherCpus(BenchNetwork.OnHost(BenchNetwork.Origin, "nginx", "-p", workspace.Folder, "-c", WriteNginxConfig(workspace)));

    /// <summary>All processors but the first, which belongs to the contenders, as a list for taskset(1).</summary>
    public static string OtherCpus => Environment.ProcessorCount > 1 ? $"1-{Environment.ProcessorCount - 1}" : "0";

    public static Process StartOnOtherCpus(params string[] command) => Tools.StartOnCpus(OtherCpus, command);

    public void Dispose()
    {
        Tools.Stop(_web);
        _web.Dispose();
    }

    private static string WriteNginxConfig(Workspace workspace) => workspace.WriteFile("origin.conf", $$"""
        daemon off;
        master_process off;
        pid {{workspace.Folder}}/origin.pid;
        error_log {{workspace.Folder}}/origin.log;
        events { worker_connections {{Tools.MaxConnections()}}; }
        http {
            access_log off;
            keepalive_requests 100000000;
            keepalive_timeout 300s;
            sendfile on;
            tcp_nopush on;
            open_file_cache max=10;
            ssl_certificate {{workspace.Certificate}};
            ssl_certificate_key {{workspace.Certificate}};
            ssl_protocols TLSv1.3;
            server {
        {{string.Join('\n', Endpoints.Web.Select(server => $"        listen {server} backlog=4096;"))}}
                listen {{Endpoints.SecureWeb}} ssl;
                root {{workspace.Files}};
                location = /100 { return 200 {{new string('x', 100)}}; }
                location /fresh/ { alias {{workspace.Files}}/; expires 1h; }
            }
        }

        """);
}
