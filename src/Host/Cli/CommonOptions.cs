using System.CommandLine;
using HaActors.Host.State;

namespace HaActors.Host.Cli;

/// <summary>The options that several commands share. Their defaults are the paths that the packaged systemd service uses.</summary>
internal static class CommonOptions
{
    public const string DefaultConfig = "/etc/haactors/node.conf", DefaultState = "/var/lib/haactors";
    public const string DefaultSocket = "/run/haactors/pbm.sock";

    public static string State => StateFolder.PathOf("") ?? DefaultState;

    public static Option<string> CreateConfig() => new("--config")
    {
        Description = "Configuration file (HOCON).",
        HelpName = "FILE",
        DefaultValueFactory = _ => DefaultConfig,
    };

    public static Option<string> CreateState() => new("--state")
    {
        Description = $"The node's state folder. The variable {StateFolder.Variable} changes the default.",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => State,
    };
}
