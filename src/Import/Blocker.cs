using System.Security.Cryptography;
using System.Text;

namespace HaActors.Import;

/// <summary>An instruction, and the lines that it asks the operator to write.</summary>
internal sealed record Correction(string Instruction, params string[] Lines);

/// <summary>Why a line was not translated, where that decides the advice.</summary>
internal enum BlockerCause
{
    Unsupported,
    UnsetVariable,
    MissingSection,
    UnreadableFile,
    NeedsModeHttp,
    SettingOfOneServer,
    DroppedDelay,
    RelativePath,
    ComputedSni,
    BoundInterface,
    CommonLogFormat,

    /// <summary>The line reads a variable that a script or filter on another line may set.</summary>
    VariableOfScript,

    /// <summary>The line's pattern file has entries that a node cannot match.</summary>
    ListEntry,
}

/// <summary>The clients that HAProxy served and the translation refuses.</summary>
/// <param name="Effect">A clause, such as "frontend www refuses every client".</param>
/// <param name="IsTotal">True if they are all clients of a frontend or backend, listed exceptions aside.</param>
internal sealed record Closure(string Effect, bool IsTotal)
{
    /// <summary>The first line of the section that refuses them, which need not contain the cause.</summary>
    public Statement? Section { get; init; }

    /// <summary>The settings that open a closed frontend without its guard.</summary>
    public Correction? Reopening { get; init; }

    public string Sentence => $"After a switch, {Effect}.";
}

/// <summary>A reason not to switch yet: traffic, a guard or the failover would be lost.</summary>
internal sealed record Blocker(string Text, params Correction[] Corrections)
{
    /// <summary>The line of the input, if one is the cause.</summary>
    public Statement? At { get; init; }

    public BlockerCause Cause { get; init; }

    public Closure? Closure { get; init; }

    /// <summary>True if the node would not start or run, so that the operator cannot accept the loss.</summary>
    public bool IsFatal { get; init; }

    /// <summary>For <c>--accept</c>. It stays the same if the line moves, and on the other machine.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Text)))[..6];

    public string Title => At is null ? Text : $"{At.File}:{At.Line}: {Text}";

    /// <summary>Returns the lines of a list item.</summary>
    public IEnumerable<string> Format() => (Closure is null ? Corrections : Corrections.Prepend(new(Closure.Sentence)))
        .SelectMany(correction => correction.Lines.Select(line => $"    {line}").Prepend($"  {correction.Instruction}"))
        .Prepend($"- {Title}").Select(line => line.ReplaceLineEndings(@"\n"));
}
