using System.Collections.Immutable;
using System.Security.Cryptography;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>The bytes in which nodes exchange and store <see cref="MailboxRules"/>. Equal rules have equal bytes in all releases.</summary>
public static class RulesCodec
{
    /// <summary>The largest map, which has two entries for each line, and room for the names of all hosts.</summary>
    public const int MaxLength = (2 * UserMap.MaxEntries * UserMap.EntryLength) + (128 << 10);

    // The formats differ only in this byte, which keeps release 0.12 from following rules that it would apply differently.
    private const byte FormatWithDomain = 1, FormatWithoutDomain = 2;
    private const int MaxWeight = 256;

    public static string Digest(MailboxRules rules) => Digest(Encode(rules));

    public static string Digest(ReadOnlySpan<byte> encoded) => Convert.ToHexStringLower(SHA256.HashData(encoded), 0, 12);

    public static byte[] Encode(MailboxRules rules)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(rules.IgnoresDomain ? FormatWithoutDomain : FormatWithDomain);
        writer.Write((byte)rules.Storage);
        writer.Write(rules.DefaultDomain);
        writer.Write(rules.MasterSeparator);
        writer.Write(rules.DefaultServer);
        writer.Write((ushort)rules.Hosts.Length);
        foreach (var host in rules.Hosts)
        {
            writer.Write(host.Name);
            writer.Write((ushort)host.Weight);
        }

        writer.Write((ushort)rules.MapHosts.Length);
        foreach (var host in rules.MapHosts)
            writer.Write(host);
        writer.Write(rules.Map);
        return stream.ToArray();
    }

    /// <summary>Returns null if the bytes are damaged or have another format.</summary>
    public static MailboxRules? Decode(byte[] encoded)
    {
        using var reader = new BinaryReader(new MemoryStream(encoded));
        try
        {
            var format = reader.ReadByte();
            if (format is not (FormatWithDomain or FormatWithoutDomain))
                return null;
            var rules = new MailboxRules((MailStorage)reader.ReadByte(), [])
            {
                IgnoresDomain = format == FormatWithoutDomain,
                DefaultDomain = reader.ReadString(),
                MasterSeparator = reader.ReadString(),
                DefaultServer = reader.ReadString(),
                Hosts = ReadList(reader, () => new MailHost(reader.ReadString(), reader.ReadUInt16())),
                MapHosts = ReadList(reader, reader.ReadString),
                Map = encoded[(int)reader.BaseStream.Position..],
            };
            return IsValid(rules) ? rules : null;
        }
        catch (Exception error) when (error is IOException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Validates a list of hosts from a peer or a file.</summary>
    public static bool AreValid(ImmutableArray<MailHost> hosts) =>
        hosts is { IsDefault: false, Length: <= MailboxRules.MaxHosts }
        && hosts.All(host => host is { Weight: >= 0 and <= MaxWeight } && IsPlainName(host.Name));

    private static bool IsValid(MailboxRules rules) =>
        Enum.IsDefined(rules.Storage)
        && rules.MasterSeparator.Length <= 1
        && AreValid(rules.Hosts)
        && rules.MapHosts.Append(rules.DefaultDomain).Append(rules.DefaultServer).All(IsPlainName)
        && UserMap.IsValid(rules);

    /// <summary>True for a text that is safe in a message, such as a host.</summary>
    public static bool IsPlainName(string name) =>
        name.Length <= UserName.MaxLength && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' or ':');

    private static ImmutableArray<T> ReadList<T>(BinaryReader reader, Func<T> read) =>
        [.. Enumerable.Range(0, reader.ReadUInt16()).Select(_ => read())];
}
