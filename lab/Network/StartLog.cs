using System.Diagnostics;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Network;

/// <summary>The part of a log that is written from now on. Create it just before the program starts.</summary>
internal sealed class StartLog(string path)
{
    private readonly int _start = ReadAll(path).Length;

    /// <summary>Waits until the program has written the text that says that it is ready.</summary>
    /// <exception cref="LabException">The program ended or stayed silent. The message has its output.</exception>
    public void Await(Process program, string text)
    {
        Poll.TryUntil(() => program.HasExited || IsWritten(), Poll.DefaultTimeout);
        if (!IsWritten())
            throw new LabException($"the program of {path} did not start:\n{ReadAll(path)[_start..]}");

        bool IsWritten() => ReadAll(path).IndexOf(text, _start, StringComparison.Ordinal) >= 0;
    }

    private static string ReadAll(string path) => File.Exists(path) ? File.ReadAllText(path) : "";
}
