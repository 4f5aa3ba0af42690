using HaActors.Net.Common;

namespace HaActors.Net.Htaccess;

/// <summary>The broker sends these numbers.</summary>
internal enum ClientTestKind : byte
{
    Any = 0,
    All = 1,
    Not = 2,

    /// <summary>The address is in one of the networks, which spaces separate.</summary>
    Networks = 3,

    /// <summary>The text of the address matches a regular expression.</summary>
    Pattern = 4,

    /// <summary>The method is GET or HEAD.</summary>
    IsRead = 5,
}

/// <summary>The part of a condition that remains once the path is known. The worker evaluates it for each request. Immutable.</summary>
internal sealed class ClientTest
{
    public static readonly ClientTest True = new(ClientTestKind.All, "", []);
    public static readonly ClientTest False = new(ClientTestKind.Any, "", []);
    public static readonly ClientTest IsRead = new(ClientTestKind.IsRead, "", []);

    // They bound the recursion, and the length of the serialized form, in which a shared part is repeated.
    private const int MaxDepth = 200, MaxSize = 32 << 20;
    private const int NodeSize = 64;

    private readonly int _depth;

    /// <exception cref="NotSupportedException">The test is too large.</exception>
    private ClientTest(ClientTestKind kind, string text, ClientTest[] parts)
    {
        (Kind, Text, Parts) = (kind, text, parts);
        Hash = StableHash.Compute(text, seed: (ulong)kind << 32);
        Size = NodeSize + text.Length;
        foreach (var part in parts)
        {
            Hash = StableHash.Mix(StableHash.Mix(Hash) + part.Hash);
            Size += part.Size;
            _depth = Math.Max(_depth, part._depth + 1);
        }

        if (_depth > MaxDepth || Size > MaxSize)
            throw new NotSupportedException("the conditions on the client are too large");
    }

    public ClientTestKind Kind { get; }

    public string Text { get; }

    public ClientTest[] Parts { get; }

    /// <summary>Equal for equal tests, in every process.</summary>
    public ulong Hash { get; }

    /// <summary>An estimate of its bytes.</summary>
    public long Size { get; }

    public static ClientTest ForNetworks(IEnumerable<string> networks) => new(ClientTestKind.Networks, string.Join(' ', networks), []);

    public static ClientTest ForPattern(string pattern) => new(ClientTestKind.Pattern, pattern, []);

    public static ClientTest Not(ClientTest test)
    {
        if (test == True || test == False)
            return test == True ? False : True;
        return test.Kind == ClientTestKind.Not ? test.Parts[0] : new(ClientTestKind.Not, "", [test]);
    }

    public static ClientTest Any(params ReadOnlySpan<ClientTest> parts) => Join(parts, neutral: False, decisive: True);

    public static ClientTest All(params ReadOnlySpan<ClientTest> parts) => Join(parts, neutral: True, decisive: False);

    public static ClientTest Read(BinaryReader reader)
    {
        var kind = (ClientTestKind)reader.ReadByte();
        var text = reader.ReadString();
        var parts = new ClientTest[reader.ReadInt32()];
        for (var i = 0; i < parts.Length; i++)
            parts[i] = Read(reader);
        return new ClientTest(kind, text, parts);
    }

    public void WriteTo(BinaryWriter writer)
    {
        writer.Write((byte)Kind);
        writer.Write(Text);
        writer.Write(Parts.Length);
        foreach (var part in Parts)
            part.WriteTo(writer);
    }

    private static ClientTest Join(ReadOnlySpan<ClientTest> parts, ClientTest neutral, ClientTest decisive)
    {
        List<ClientTest> open = [];
        foreach (var part in parts)
        {
            if (part == decisive)
                return decisive;
            if (part != neutral)
                open.Add(part);
        }

        return open.Count switch
        {
            0 => neutral,
            1 => open[0],
            _ => new ClientTest(neutral.Kind, "", [.. open]),
        };
    }
}
