using System.Net;
using HaActors.Net.Common;
using HaActors.Net.Htaccess;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Folders;

/// <summary>Applies a <see cref="Verdict"/> to clients, without allocation. Immutable.</summary>
internal sealed class CompiledVerdict
{
    // Reserved (RFC 1112 section 4), so no list names it.
    private static readonly byte[] Stranger = [240, 0, 0, 1];

    private readonly (Test Matches, ClientRefusal Refusal)[] _refusals;

    /// <summary>May take long.</summary>
    public CompiledVerdict(Verdict verdict)
    {
        Source = verdict;
        Dictionary<ulong, Test> known = [];
        _refusals = Array.ConvertAll(verdict.Refusals, refusal => (Compile(refusal.Clients, known), refusal));
        IsPrivate = FindRefusal(Stranger, isRead: true) is not null;
    }

    private delegate bool Test(ReadOnlySpan<byte> address, bool isRead);

    public Verdict Source { get; }

    /// <summary>True if only listed addresses are admitted, so that a shared cache must not store the file.</summary>
    public bool IsPrivate { get; }

    /// <param name="address">4 or 16 bytes.</param>
    /// <param name="isRead">True for GET and HEAD.</param>
    public ClientRefusal? FindRefusal(ReadOnlySpan<byte> address, bool isRead)
    {
        foreach (var (matches, refusal) in _refusals)
        {
            if (matches(address, isRead))
                return refusal;
        }

        return null;
    }

    private static Test Compile(ClientTest test, Dictionary<ulong, Test> known)
    {
        if (known.TryGetValue(test.Hash, out var compiled))
            return compiled;
        var parts = Array.ConvertAll(test.Parts, part => Compile(part, known));
        return known[test.Hash] = test.Kind switch
        {
            ClientTestKind.Any => (address, isRead) => HasPart(parts, address, isRead, value: true),
            ClientTestKind.All => (address, isRead) => !HasPart(parts, address, isRead, value: false),
            ClientTestKind.Not => (address, isRead) => !parts[0](address, isRead),
            ClientTestKind.Networks => CompileNetworks(test.Text.Split(' ')),
            ClientTestKind.Pattern => CompilePattern(SharedPattern.Get(test.Text)),
            ClientTestKind.IsRead => (_, isRead) => isRead,
            _ => throw new NotSupportedException($"the broker has sent a test of the unknown kind {test.Kind}"),
        };
    }

    private static bool HasPart(Test[] parts, ReadOnlySpan<byte> address, bool isRead, bool value)
    {
        foreach (var part in parts)
        {
            if (part(address, isRead) == value)
                return true;
        }

        return false;
    }

    private static Test CompileNetworks(string[] networks)
    {
        var set = new NetworkSet(networks.Length);
        foreach (var network in networks)
            set.Add(IPNetwork.Parse(network));
        return (address, _) => set.Contains(address);
    }

    private static Test CompilePattern(SharedPattern pattern) => (address, _) =>
    {
        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        return pattern.IsMatch(text[..AddressText.Write(address, text)]);
    };
}
