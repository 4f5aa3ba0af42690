namespace HaActors.Bench.Fuzz;

/// <summary>
/// Generates inputs by mutating others: it changes bits, bytes and numbers, moves, repeats or splices ranges, and inserts tokens.
/// </summary>
internal sealed class Mutator(FuzzTarget target, int seed)
{
    /// <summary>The maximum number of inputs that are kept because they reached a new code path. The samples are always kept.</summary>
    private const int MaxCorpusSize = 4096;

    private const int MaxMutations = 6;

    private static readonly byte[] InterestingBytes = [0, 1, 0x0a, 0x0d, 0x20, 0x22, 0x30, 0x39, 0x7f, 0x80, 0xfe, 0xff];

    private readonly Random _random = new(seed);
    private readonly List<byte[]> _inputs = [.. target.Samples];

    /// <summary>Writes the next input.</summary>
    /// <returns>Its length.</returns>
    public int WriteNextInput(Span<byte> buffer)
    {
        var from = _inputs[_random.Next(_inputs.Count)];
        var length = Math.Min(from.Length, buffer.Length);
        from.AsSpan(0, length).CopyTo(buffer);
        for (var changes = _random.Next(MaxMutations + 1); changes > 0; changes--)
            length = Mutate(buffer, length);
        // Repair only half of the inputs, so that the parser also sees invalid checksums and lengths.
        return target.Repair is { } repair && _random.Next(2) == 0 ? repair(buffer, length) : length;
    }

    /// <summary>Keeps an input that reached a new code path, as a base for further mutations.</summary>
    public void AddToCorpus(ReadOnlySpan<byte> input)
    {
        if (_inputs.Count < target.Samples.Length + MaxCorpusSize)
            _inputs.Add(input.ToArray());
        else
            _inputs[_random.Next(target.Samples.Length, _inputs.Count)] = input.ToArray();
    }

    private int Mutate(Span<byte> buffer, int length)
    {
        var at = _random.Next(length + 1);
        var rest = length - at;
        switch (_random.Next(9))
        {
            case 0 when rest > 0:
                buffer[at] ^= (byte)(1 << _random.Next(8));
                return length;
            case 1 when rest > 0:
                buffer[at] = InterestingBytes[_random.Next(InterestingBytes.Length)];
                return length;
            case 2 when rest > 0:
                buffer[at] += (byte)_random.Next(-8, 9);
                return length;
            case 3 when rest > 0:
                return Replace(buffer, length, at, _random.Next(rest + 1), default);
            case 4:
                return length - _random.Next(rest + 1);
            case 5 when rest > 0:
                // Duplicate a range at another position.
                var slice = buffer.Slice(at, Math.Min(rest, 1 + _random.Next(64))).ToArray();
                return Replace(buffer, length, _random.Next(length + 1), 0, slice);
            case 6:
                var other = _inputs[_random.Next(_inputs.Count)];
                var start = _random.Next(other.Length + 1);
                return Replace(
                    buffer, length, at, _random.Next(2) == 0 ? 0 : rest, other.AsSpan(start, _random.Next(other.Length - start + 1)));
            default:
                return target.Tokens.Length == 0
                    ? length
                    : Replace(buffer, length, at, Math.Min(rest, _random.Next(4)), target.Tokens[_random.Next(target.Tokens.Length)]);
        }
    }

    /// <summary>Replaces a range of bytes, truncating whatever does not fit.</summary>
    private static int Replace(Span<byte> buffer, int length, int at, int removed, ReadOnlySpan<byte> bytes)
    {
        var room = Math.Min(bytes.Length, buffer.Length - at);
        var tail = Math.Min(length - at - removed, buffer.Length - at - room);
        buffer.Slice(at + removed, tail).CopyTo(buffer[(at + room)..]);
        bytes[..room].CopyTo(buffer[at..]);
        return at + room + tail;
    }
}
