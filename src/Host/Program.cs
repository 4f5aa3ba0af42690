using HaActors.Host.Cli;

namespace HaActors.Host;

internal static class Program
{
    private static int Main(string[] args)
    {
        var status = HostCommands.Run(args, Console.Out, Console.Error);
        // Exit explicitly, because returning from Main would wait for library threads that a forced stop has left running.
        Environment.Exit(status);
        return status;
    }
}
