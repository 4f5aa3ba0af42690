using System.Diagnostics;
using System.Net.Sockets;

namespace HaActors.Bench.Proxy;

/// <summary>The contenders' backend servers: nginx, and an in-process bulk sender.</summary>
internal sealed class Origin : IDisposable
{
    private const int ChunkBytes = 256 * 1024;

    private readonly Process _web;
    private readonly Socket _bulk = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public Origin(string folder)
    {
        _web = StartOnOtherCpus("nginx", "-p", folder, "-c", WriteNginxConfig(folder));
        _bulk.Bind(Endpoints.Bulk);
        _bulk.Listen();
        new Thread(ServeBulk) { IsBackground = true }.Start();
    }

    /// <summary>Starts a program on all processors but the first, which belongs to the contenders.</summary>
    public static Process StartOnOtherCpus(params string[] command) =>
        Environment.ProcessorCount > 1
            ? Tools.StartOnCpus($"1-{Environment.ProcessorCount - 1}", command)
            : Tools.Start(command[0], command[1..]);

    public void Dispose()
    {
        _bulk.Dispose();
        Tools.Stop(_web);
        _web.Dispose();
    }

    /// <summary>Writes the configuration for nginx with one worker, and the files that it serves.</summary>
    private static string WriteNginxConfig(string folder)
    {
        foreach ((var name, var size) in new[] { ("10k", 10_000), ("100k", 100_000), ("1m", 1_000_000) })
            File.WriteAllBytes(Path.Combine(folder, name), new byte[size]);
        var file = Path.Combine(folder, "origin.conf");
        File.WriteAllText(file, $$"""
            daemon off;
            master_process off;
            pid {{folder}}/origin.pid;
            error_log {{folder}}/origin.log;
            events { worker_connections {{Tools.MaxConnections()}}; }
            http {
                access_log off;
                keepalive_requests 100000000;
                keepalive_timeout 300s;
                sendfile on;
                tcp_nopush on;
                open_file_cache max=10;
                server {
            {{string.Join('\n', Endpoints.Web.Select(server => $"        listen {server} backlog=4096;"))}}
                    root {{folder}};
                    location = /100 { return 200 {{new string('x', 100)}}; }
                }
            }

            """);
        return file;
    }

    private void ServeBulk()
    {
        var chunk = new byte[ChunkBytes];
        try
        {
            while (true)
            {
                using var client = _bulk.Accept();
                try
                {
                    while (true)
                        client.Send(chunk);
                }
                catch (SocketException)
                {
                    // The reader has finished and disconnected.
                }
            }
        }
        catch (SocketException)
        {
            // The listener was disposed.
        }
    }
}
