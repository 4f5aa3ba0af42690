using HaActors.Lab.Network;

namespace HaActors.Bench;

/// <summary>The optional modules of the nginx on PATH. Debian packages them apart, and a build from source has them built in.</summary>
internal static class NginxModules
{
    /// <summary>Installs the module if necessary, and returns the directive that loads it; empty if none is needed.</summary>
    public static string Prepare(string name)
    {
        if (Shell.Try("nginx", "-V").Error.Split().Contains($"--with-{name}"))
            return "";
        var file = $"/usr/lib/nginx/modules/ngx_{name}_module.so";
        Tools.EnsureInstalled(file, $"libnginx-mod-{name.Replace('_', '-')}");
        return $"load_module {file};";
    }
}
