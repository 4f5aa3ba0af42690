using HaActors.Tests.Shared;

namespace HaActors.Host.Tests;

/// <summary>Provides temporary files for a command and captures its output.</summary>
public abstract class CommandTest : IDisposable
{
    private protected TempFiles Files { get; } = new();

    protected StringWriter Output { get; } = new();

    protected StringWriter Errors { get; } = new();

    public void Dispose()
    {
        Files.Dispose();
        Output.Dispose();
        Errors.Dispose();
        GC.SuppressFinalize(this);
    }
}
