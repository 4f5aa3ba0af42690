using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Matching;

/// <summary>The keys of <c>map_reg</c> or <c>map_ip</c>. Immutable; a lookup allocates nothing.</summary>
internal abstract class MapKeys
{
    /// <summary>Returns null for a map whose keys are plain texts.</summary>
    /// <param name="keys">Each must have passed <see cref="FindError"/>.</param>
    public static MapKeys? Create(HttpMatch match, IEnumerable<string> keys) => match switch
    {
        HttpMatch.Regex => new Expressions([.. keys.Select(PosixClasses.Expand)]),
        HttpMatch.Address => new Prefixes(keys),
        _ => null,
    };

    /// <summary>Returns why a map cannot have a key, or null.</summary>
    public static string? FindError(HttpMatch match, string key)
    {
        try
        {
            if (match == HttpMatch.Regex)
                Patterns.Validate(PosixClasses.Expand(key), ignoreCase: false);
            return match == HttpMatch.Address && Networks.ParseListEntry(key) is null ? "must be an address or a network" : null;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return error.Message;
        }
    }

    /// <summary>Returns the position of the key that applies to a text, or -1.</summary>
    /// <param name="length">For a network, the length of its prefix.</param>
    public abstract int Find(ReadOnlySpan<byte> text, out int length);

    private sealed class Expressions(string[] patterns) : MapKeys
    {
        private readonly PatternList[] _each = Array.ConvertAll(patterns, pattern => new PatternList([pattern], ignoreCase: false));

        // Its index rejects most texts without testing an expression.
        private readonly PatternList? _any = patterns.Length < PatternList.MinIndexed ? null : new([.. patterns], ignoreCase: false);

        public override int Find(ReadOnlySpan<byte> text, out int length)
        {
            length = 0;
            var count = _any?.Matches(text) == false ? 0 : _each.Length;
            for (var i = 0; i < count; i++)
            {
                if (_each[i].Matches(text))
                    return i;
            }

            return -1;
        }
    }

    private sealed class Prefixes : MapKeys
    {
        private const int Bits = 128;

        // With IPv4 in its mapped form.
        private readonly Dictionary<(UInt128 Start, int Length), int> _positions = [];
        private readonly int[] _lengths;

        public Prefixes(IEnumerable<string> keys)
        {
            foreach (var (position, network) in keys.Select(key => Networks.ParseListEntry(key)!.Value).Index())
                _positions.TryAdd((Networks.ToUInt128(network), Networks.MappedPrefixLength(network)), position);
            _lengths = [.. _positions.Keys.Select(prefix => prefix.Length).Distinct().OrderDescending()];
        }

        public override int Find(ReadOnlySpan<byte> text, out int length)
        {
            Span<byte> address = stackalloc byte[16];
            var size = AddressReader.Read(text, AddressForm.Any, address);
            var number = size == 0 ? 0 : AddressRanges.ToUInt128(address[..size]);
            for (var i = 0; size > 0 && i < _lengths.Length; i++)
            {
                length = _lengths[i];
                if (_positions.TryGetValue((length == 0 ? 0 : number & (UInt128.MaxValue << (Bits - length)), length), out var position))
                    return position;
            }

            length = 0;
            return -1;
        }
    }
}
