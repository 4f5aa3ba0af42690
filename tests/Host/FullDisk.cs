using System.Text;

namespace HaActors.Host.Tests;

/// <summary>Fails every write, as standard output does when it is redirected to a file on a full disk.</summary>
internal sealed class FullDisk : TextWriter
{
    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => throw new IOException("No space left on device");
}
