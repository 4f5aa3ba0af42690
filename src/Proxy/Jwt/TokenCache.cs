namespace HaActors.Proxy.Jwt;

/// <summary>
/// The verified tokens of one thread, in two generations. When the recent one is full, it replaces the earlier one, so a token stays as
/// long as it is used in each generation.
/// </summary>
/// <param name="maxBytes">For both generations.</param>
internal sealed class TokenCache(int maxBytes)
{
    // The token's object, its key ID and its entry.
    private const int Overhead = 256;

    private Dictionary<byte[], SignedToken> _recent = new(TextComparer.Instance);
    private Dictionary<byte[], SignedToken> _earlier = new(TextComparer.Instance);
    private int _recentBytes;

    public SignedToken? Find(ReadOnlySpan<byte> text)
    {
        if (_recent.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(text, out var token))
            return token;
        if (_earlier.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(text, out token))
            Add(token);
        return token;
    }

    public void Add(SignedToken token)
    {
        var size = token.Text.Length + token.Claims.Size + Overhead;
        if (_recentBytes + size > maxBytes / 2)
        {
            (_recent, _earlier, _recentBytes) = (_earlier, _recent, 0);
            _recent.Clear();
        }

        _recent[token.Text] = token;
        _recentBytes += size;
    }

    /// <summary>
    /// Hashes only the end of the signature, with the process's random seed. The texts are compared only if their hashes are equal, so
    /// the time of a lookup reveals nothing to a client that lacks the signature.
    /// </summary>
    private sealed class TextComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public static readonly TextComparer Instance = new();

        // The length of the shortest signature.
        private const int HashedLength = 43;

        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            var hash = new HashCode();
            hash.AddBytes(alternate[Math.Max(0, alternate.Length - HashedLength)..]);
            return hash.ToHashCode();
        }

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
