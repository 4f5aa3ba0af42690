using System.Security.Cryptography;
using System.Text;

namespace HaActors.Import;

/// <summary>An instruction, and the lines that it asks the operator to write.</summary>
internal sealed record Correction(string Instruction, params string[] Lines);

/// <summary>A reason not to switch yet: traffic, a guard or the failover would be lost.</summary>
internal sealed record Blocker(string Text, params Correction[] Corrections)
{
    /// <summary>The line of the input, if one is the cause.</summary>
    public Statement? At { get; init; }

    /// <summary>True if the node would not start or run, so that the operator cannot accept the loss.</summary>
    public bool IsFatal { get; init; }

    /// <summary>For <c>--accept</c>. It stays the same if the line moves, and on the other machine.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Text)))[..6];

    public string Title => At is null ? Text : $"{At.File}:{At.Line}: {Text}";

    /// <summary>Returns the lines of a list item.</summary>
    public IEnumerable<string> Format() => Corrections
        .SelectMany(correction => correction.Lines.Select(line => $"    {line}").Prepend($"  {correction.Instruction}"))
        .Prepend($"- {Title}").Select(line => line.ReplaceLineEndings(@"\n"));
}
