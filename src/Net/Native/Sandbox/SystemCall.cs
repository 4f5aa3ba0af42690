using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Sandbox;

/// <summary>A system call that a <see cref="SystemCallFilter"/> allows.</summary>
/// <param name="X64">Its number in asm/unistd_64.h.</param>
/// <param name="Arm64">Its number in asm-generic/unistd.h; null if ARM has only a successor.</param>
internal sealed record SystemCall(string Name, uint X64, uint? Arm64)
{
    /// <summary>The allowed forms of the call. A form applies if all its tests pass. Without a form, any arguments are allowed.</summary>
    public IReadOnlyList<ArgumentTest[]> Forms { get; private init; } = [];

    /// <summary>Adds an allowed form.</summary>
    public SystemCall When(params ArgumentTest[] tests) => this with { Forms = [.. Forms, tests] };

    /// <summary>Adds an allowed form for each value of one argument.</summary>
    public SystemCall WhenOneOf(int index, params uint[] values) =>
        values.Aggregate(this, (call, value) => call.When(new ArgumentTest(index, value)));

    public uint? GetNumber(Architecture architecture) => architecture == Architecture.X64 ? X64 : Arm64;
}

/// <summary>Compares the masked lower 32 bits of an argument, which is all that the kernel reads of an int.</summary>
/// <param name="Index">0-5.</param>
internal sealed record ArgumentTest(int Index, uint Value, uint Mask = uint.MaxValue);
