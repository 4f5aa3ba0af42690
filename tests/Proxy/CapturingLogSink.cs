using System.Collections.Concurrent;
using System.Text;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Tests;

/// <summary>Keeps the lines of a session log for the test.</summary>
internal sealed class CapturingLogSink : ILogSink
{
    private readonly BlockingCollection<string> _lines = [];

    public string Next()
    {
        Assert.True(_lines.TryTake(out var line, ProxyFixture.TestTimeout), "no line came");
        return line!;
    }

    public int Write(ReadOnlySpan<byte> line)
    {
        _lines.Add(Encoding.Latin1.GetString(line));
        return 0;
    }

    public int Flush() => 0;

    public void Dispose()
    {
    }
}
