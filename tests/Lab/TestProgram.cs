using HaActors.Lab.Tests.Redundancy;
using HaActors.Lab.Tests.Worker;
using Xunit.Runner.InProc.SystemConsole;

namespace HaActors.Lab.Tests;

/// <summary>This assembly's entry point. It runs the tests, or one of the programs that they start.</summary>
internal static class TestProgram
{
    public static int Main(string[] arguments)
    {
        switch (arguments)
        {
            case [EngineProgram.Name, .. var rest]:
                EngineProgram.Run(rest);
                return 0;
            case [SandboxProgram.Name, .. var rest]:
                SandboxProgram.Run(rest);
                return 0;
            default:
                return RunTests(arguments);
        }
    }

    // A method of its own, so that the other programs do not load xunit.
    private static int RunTests(string[] arguments) => ConsoleRunner.Run(arguments).GetAwaiter().GetResult();
}
