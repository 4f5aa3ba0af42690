using System.Diagnostics;

namespace HaActors.Bench.Proxy;

/// <summary>PHP-FPM on the servers' host, with one pool on a port and one on a Unix socket.</summary>
internal sealed class PhpOrigin(Workspace workspace) : IDisposable
{
    public const string Script = "/100.php";

    private readonly Process _fpm = Start(workspace);

    // The name of the program includes its version.
    public static (string File, string Package) Requirement => (FindProgram() ?? "/usr/share/doc/php-fpm/copyright", "php-fpm");

    public static string TcpAddress => $"{Endpoints.Web[0].Address}:9000";

    public static string SocketOf(Workspace workspace) => $"{workspace.Folder}/fpm.sock";

    public void Dispose()
    {
        _fpm.Kill(entireProcessTree: true);
        _fpm.Dispose();
    }

    private static Process Start(Workspace workspace)
    {
        Tools.EnsureInstalled(Requirement.File, Requirement.Package);
        File.WriteAllText(workspace.Files + Script, "<?php echo str_repeat('x', 100);");
        var pools = new[] { TcpAddress, SocketOf(workspace) }
            .Select((address, i) => $"[pool{i}]\nlisten = {address}\npm = static\npm.max_children = 4\n");
        var config = workspace.WriteFile("fpm.conf", $"[global]\nerror_log = {workspace.Folder}/fpm.log\n{string.Concat(pools)}");
        return Origin.StartOnOtherCpus(BenchNetwork.OnHost(BenchNetwork.Origin, FindProgram()!, "-nFR", "-y", config));
    }

    private static string? FindProgram() => Directory.GetFiles("/usr/sbin", "php-fpm*").FirstOrDefault();
}
