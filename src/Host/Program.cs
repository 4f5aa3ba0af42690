using System.Runtime.CompilerServices;
using HaActors.Host.Cli;
using HaActors.Host.Worker;
using HaActors.Proxy.Worker;

namespace HaActors.Host;

internal static class Program
{
    private static int Main(string[] args)
    {
        var status = args switch
        {
            [WorkerProgram.Subcommand, ..] => WorkerProgram.Run(args.AsSpan(1)),
            [BrokerProgram.Subcommand] => BrokerProgram.Run(),
            _ => RunCommand(args),
        };
        // Exit explicitly, because returning from Main would wait for library threads that a forced stop has left running.
        Environment.Exit(status);
        return status;
    }

    // Not inlined, so that a worker loads none of the libraries that the commands use.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int RunCommand(string[] args) => HostCommands.Run(args, Console.Out, Console.Error);
}
