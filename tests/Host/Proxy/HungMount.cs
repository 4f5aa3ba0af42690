using System.Diagnostics;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Covers a folder with a FUSE file system that never replies, like an NFS mount without its server. Needs root.</summary>
internal sealed class HungMount : IDisposable
{
    private const string Script = """
        exec 3<>/dev/fuse
        mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other hung "$0" || exit
        echo mounted
        read -r _
        exec 3>&-
        umount -l "$0"
        """;

    private readonly Process _shell;

    public HungMount(string folder)
    {
        _shell = Process.Start(
            new ProcessStartInfo("sh", ["-c", Script, folder]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        if (_shell.StandardOutput.ReadLine() is null)
            throw new IOException($"cannot mount FUSE on {folder}");
    }

    public void Dispose()
    {
        _shell.StandardInput.Close();
        _shell.WaitForExit();
        _shell.Dispose();
    }
}
