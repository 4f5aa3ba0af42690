using System.Text;
using HaActors.Net.Files;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Host.Logging;

/// <summary>Writes whole lines to standard output. <see cref="Console.Out"/> splits long ones, and access log lines get between.</summary>
internal sealed class StandardOutputWriter : TextWriter
{
    private readonly LineOutput _output = new(new SafeFileHandle(1, ownsHandle: false));

    public override Encoding Encoding => Encoding.UTF8;

    /// <exception cref="IOException">This line or the previous one is lost.</exception>
    public override void WriteLine(string? value)
    {
        if (_output.Write(Encoding.GetBytes($"{value}\n")) > 0)
            throw new IOException(_output.Error);
    }
}
