using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>The servers behind the pair: web servers, PHP-FPM and the webhook on the watcher, and a Redis on each node.</summary>
internal sealed class OperationsServers : IDisposable
{
    public const string Php = "10.77.0.25:9000";
    public const int RedisPort = 16379;

    private Process? _php;

    public OperationsServers(IReadOnlyList<LabNode> nodes)
    {
        Webhook = new StandInServer("10.77.0.26:8080", Inbox.Receive);
        foreach (var endpoint in Web.Select(server => server.Endpoint).Append(Php))
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf(LabSite.Watcher), "addr", "add", $"{endpoint.Split(':')[0]}/24", "dev", "eth0");
        foreach (var server in Web)
            server.Start();

        Directory.CreateDirectory(Folder);
        File.WriteAllText(Path.Combine(Folder, "page.html"), "ok\n");
        File.WriteAllText(Path.Combine(Folder, "index.php"), "<?php echo 'ok';\n");
        StartPhp();
        foreach (var node in nodes)
            StartRedis(node, nodes[0]);
    }

    /// <summary>The path of the program, or null if it is not installed.</summary>
    public static string? PhpProgram => Directory.GetFiles("/usr/sbin", "php-fpm*").Max();

    /// <summary>The root of the static site and of the PHP site.</summary>
    public static string Folder => Path.Combine(LabNetwork.StateFolder, "www");

    public AlertInbox Inbox { get; } = new();

    public StandInServer Webhook { get; }

    /// <summary>The only server of 30 sites.</summary>
    public StandInServer Shared { get; } = new("10.77.0.21:8080");

    public StandInServer[] Sticky { get; } = [new("10.77.0.22:8080"), new("10.77.0.23:8080")];

    /// <summary>The only server of the plain frontend and of the one in mode kernel.</summary>
    public StandInServer Plain { get; } = new("10.77.0.24:8080");

    private IEnumerable<StandInServer> Web => [Webhook, Shared, .. Sticky, Plain];

    public void StartPhp()
    {
        var file = Path.Combine(LabNetwork.StateFolder, "fpm.conf");
        File.WriteAllText(file, $"""
            error_log = {LabNetwork.StateFolder}/fpm.log
            [www]
            listen = {Php}
            pm = static
            pm.max_children = 2

            """);
        _php = Start(LabSite.Watcher, "fpm", PhpProgram!, "--nodaemonize", "--allow-to-run-as-root", "-n", "--fpm-config", file);
    }

    public void StopPhp()
    {
        LabNative.Signal(_php!.Id, LabNative.SigTerm);
        _php.WaitForExit();
        _php.Dispose();
    }

    public void Dispose()
    {
        _php?.Dispose();
        foreach (var server in Web)
            server.Dispose();
    }

    private static void StartRedis(LabNode node, LabNode primary)
    {
        string[] role = node == primary ? [] : ["--replicaof", primary.Address, $"{RedisPort}"];
        string[] command =
        [
            "redis-server", "--port", $"{RedisPort}", "--protected-mode", "no", "--save", "", "--repl-diskless-sync-delay", "0",
            "--dir", LabNetwork.StateFolder, "--dbfilename", $"{node.Name}.rdb", .. role,
        ];
        Start(node.Name, $"{node.Name}-redis", command).Dispose();
    }

    private static Process Start(string host, string log, params string[] command) =>
        Shell.Start(Path.Combine(LabNetwork.StateFolder, $"{log}.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]);
}
