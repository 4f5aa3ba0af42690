using System.Text;

namespace HaActors.Host.Upgrade;

/// <summary>Passes text on, and keeps its beginning. Thread-safe.</summary>
internal sealed class RecordingWriter(TextWriter output) : TextWriter
{
    private const int MaxLength = 16 * 1024;

    private readonly StringBuilder _text = new();

    public override Encoding Encoding => output.Encoding;

    public override void Write(char value) => Write($"{value}");

    public override void WriteLine(string? value) => Write($"{value}\n");

    public override void Write(string? value)
    {
        lock (_text)
            _text.Append(_text.Length < MaxLength ? value : "");
        output.Write(value);
    }

    public override string ToString()
    {
        lock (_text)
            return _text.ToString();
    }
}
