using HaActors.PbmProtocol.Terminal;

namespace HaActors.Pbm;

internal static class Program
{
    private static Task<int> Main(string[] args) => PbmClient.RunAsync(args, Console.In, Console.Out, Console.Error, Screen.FromConsole());
}
