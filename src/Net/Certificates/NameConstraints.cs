using System.Formats.Asn1;
using System.Net;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Net.Certificates;

/// <summary>The only names for which clients accept the signature of a root (RFC 5280 section 4.2.1.10).</summary>
/// <param name="Domains">In lower case. Each includes the names below it.</param>
public sealed record NameConstraints(IReadOnlyList<string> Domains, IReadOnlyList<IPNetwork> Networks)
{
    private const string Oid = "2.5.29.30";

    // A kind of name that is not listed is unrestricted, so an unusable value stands for an empty list.
    private const string NoDomain = "invalid";
    private static readonly IPNetwork NoNetwork = new(IPAddress.Any, 32);

    private static readonly Asn1Tag PermittedTag = new(TagClass.ContextSpecific, 0);
    private static readonly Asn1Tag DomainTag = new(TagClass.ContextSpecific, 2);
    private static readonly Asn1Tag NetworkTag = new(TagClass.ContextSpecific, 7);

    public bool Permits(string name) => IPAddress.TryParse(name, out var address)
        ? Networks.Any(network => network.Contains(address))
        : Domains.Any(domain => name == domain || name.EndsWith($".{domain}", StringComparison.Ordinal));

    public override string ToString() => string.Join(", ", Domains.Concat(Networks.Select(network => $"{network}")));

    /// <summary>Reads what <see cref="ToExtension"/> has written. Returns null if the root is unrestricted.</summary>
    internal static NameConstraints? Read(X509Certificate2 root)
    {
        if (root.Extensions[Oid] is not { } extension)
            return null;
        List<string> domains = [];
        List<IPNetwork> networks = [];
        var subtrees = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence().ReadSequence(PermittedTag);
        while (subtrees.HasData)
        {
            var subtree = subtrees.ReadSequence();
            if (subtree.PeekTag() == DomainTag)
                domains.Add(subtree.ReadCharacterString(UniversalTagNumber.IA5String, DomainTag));
            else
                networks.Add(Decode(subtree.ReadOctetString(NetworkTag)));
        }

        domains.Remove(NoDomain);
        networks.Remove(NoNetwork);
        return new NameConstraints(domains, networks);
    }

    internal X509Extension ToExtension()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSequence(PermittedTag))
        {
            foreach (var domain in Domains.DefaultIfEmpty(NoDomain))
            {
                using (writer.PushSequence())
                    writer.WriteCharacterString(UniversalTagNumber.IA5String, domain, DomainTag);
            }

            foreach (var network in Networks.DefaultIfEmpty(NoNetwork))
            {
                using (writer.PushSequence())
                    writer.WriteOctetString(Encode(network), NetworkTag);
            }
        }

        return new X509Extension(Oid, writer.Encode(), critical: true);
    }

    // The address, followed by its mask.
    private static byte[] Encode(IPNetwork network)
    {
        var address = network.BaseAddress.GetAddressBytes();
        return [.. address, .. address.Select((_, i) => (byte)((0xff00 >> Math.Clamp(network.PrefixLength - 8 * i, 0, 8)) & 0xff))];
    }

    private static IPNetwork Decode(byte[] bytes) =>
        new(new IPAddress(bytes.AsSpan(0, bytes.Length / 2)), bytes.Skip(bytes.Length / 2).Sum(mask => BitOperations.PopCount(mask)));
}
