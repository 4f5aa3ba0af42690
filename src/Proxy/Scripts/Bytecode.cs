using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Native.Lua;

namespace HaActors.Proxy.Scripts;

/// <summary>A use of a global variable.</summary>
/// <param name="Field">The field that the same expression reads from it, or null.</param>
/// <param name="IsMethod">True if a colon precedes the field.</param>
internal readonly record struct GlobalUse(string Name, int Line, bool IsWrite, string? Field = null, bool IsMethod = false);

/// <summary>Finds the global variables of a chunk in the output of <c>lua_dump</c>, whose format is the same in all of Lua 5.4.</summary>
internal sealed class Bytecode
{
    private const int HeaderSize = 32;
    private const sbyte AbsoluteLine = -128;

    private readonly byte[] _bytes;
    private int _at = HeaderSize;

    public Bytecode(byte[] bytes)
    {
        _bytes = bytes;
        ReadFunction();
    }

    private enum Operation
    {
        LoadConstant = 3,
        GetUpvalue = 9,
        GetUpvalueField = 11,
        GetTable = 12,
        GetField = 14,
        SetUpvalueField = 15,
        SetField = 18,
        GetMethod = 20,
    }

    public List<GlobalUse> Globals { get; } = [];

    /// <summary>All string constants.</summary>
    public HashSet<string> Strings { get; } = [];

    /// <summary>The fields that the chunk sets in any table. After 255 constants of a function, any string may be one.</summary>
    public HashSet<string> AssignedFields { get; } = [];

    private void ReadFunction()
    {
        ReadString();
        var line = ReadNumber();
        ReadNumber();
        Take(3);
        var code = ReadList(() => new Instruction(BinaryPrimitives.ReadUInt32LittleEndian(Take(4))));
        var constants = ReadList(ReadConstant);
        Take(3 * ReadNumber());
        for (var count = ReadNumber(); count > 0; count--)
            ReadFunction();
        var steps = ReadList(() => (sbyte)Take(1)[0]);
        var absolute = ReadList(() => (Instruction: ReadNumber(), Line: ReadNumber())).ToDictionary();
        ReadList(() => (ReadString(), ReadNumber(), ReadNumber()));
        var environment = ReadList(ReadString).IndexOf("_ENV");
        Strings.UnionWith(constants.OfType<string>());
        for (var i = 0; i < code.Count; i++)
        {
            line = steps[i] == AbsoluteLine ? absolute[i] : line + steps[i];
            if (FindGlobal(code[i], code.ElementAtOrDefault(i + 1), code.ElementAtOrDefault(i + 2), constants, environment) is { } use)
                Globals.Add(use with { Line = line });
            if (code[i].Operation == Operation.SetField)
                AssignedFields.Add(constants[code[i].B]!);
            if (code[i] is { Operation: Operation.LoadConstant, Bx: > byte.MaxValue } && constants[code[i].Bx] is { } late)
                AssignedFields.Add(late);
        }
    }

    private static GlobalUse? FindGlobal(Instruction first, Instruction second, Instruction third, List<string?> constants, int environment)
    {
        if (first.Operation == Operation.SetUpvalueField && first.A == environment)
            return new GlobalUse(constants[first.B]!, 0, IsWrite: true);
        // After 255 constants, a function loads the name into a register.
        if (first.Operation == Operation.GetUpvalue && first.B == environment && second.Operation == Operation.LoadConstant)
        {
            var isRead = third.Operation == Operation.GetTable && third.B == first.A;
            return constants[second.Bx] is { } name ? new GlobalUse(name, 0, IsWrite: !isRead) : null;
        }

        if (first.Operation != Operation.GetUpvalueField || first.B != environment)
            return null;
        var isMethod = second is { Operation: Operation.GetMethod, HasConstant: true };
        var hasField = (isMethod || second.Operation == Operation.GetField) && second.B == first.A;
        return new GlobalUse(constants[first.C]!, 0, IsWrite: false, hasField ? constants[second.C] : null, hasField && isMethod);
    }

    private string? ReadConstant()
    {
        var type = Take(1)[0] & 0xF;
        if (type == (int)LuaType.Number)
            Take(8);
        return type == (int)LuaType.String ? ReadString() : null;
    }

    private List<T> ReadList<T>(Func<T> read) => [.. Enumerable.Range(0, ReadNumber()).Select(_ => read())];

    private string? ReadString() => ReadNumber() is > 0 and var size ? Encoding.UTF8.GetString(Take(size - 1)) : null;

    // Seven bits in each byte. The last byte has the eighth.
    private int ReadNumber()
    {
        var number = 0;
        while (_bytes[_at] < 0x80)
            number = (number << 7) | _bytes[_at++];
        return (number << 7) | (_bytes[_at++] & 0x7F);
    }

    private ReadOnlySpan<byte> Take(int length)
    {
        _at += length;
        return _bytes.AsSpan(_at - length, length);
    }

    private readonly record struct Instruction(uint Bits)
    {
        public Operation Operation => (Operation)(Bits & 0x7F);

        public int A => (byte)(Bits >> 7);

        public bool HasConstant => (Bits & 0x8000) != 0;

        public int B => (byte)(Bits >> 16);

        public int C => (byte)(Bits >> 24);

        public int Bx => (int)(Bits >> 15);
    }
}
