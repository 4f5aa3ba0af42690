using System.Buffers.Binary;
using System.Security.Cryptography;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>
/// Writes the adverts of a CARP VIP. Holds the advert counter and the group key, which also verifies received adverts. Redundancy thread
/// only.
/// </summary>
internal sealed class CarpAdvertWriter
{
    private readonly byte _vhid;
    private readonly byte _advBase;

    // Starts at a random value, so that a restart does not repeat the adverts of the previous run.
    private ulong _counter = BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    public CarpAdvertWriter(VipSettings vip)
    {
        _vhid = vip.Id;
        _advBase = (byte)vip.AdvertInterval.TotalSeconds;
        Key = new CarpKey(vip.Password?.Text ?? "", vip.Id, vip.Addresses.Select(prefix => WireAddress.From(prefix.Address)));
    }

    public CarpKey Key { get; }

    /// <summary>Writes the next advert. Priority 0 writes the advert with which a CARP Master resigns.</summary>
    public int Write(Span<byte> frame, in AdvertPath path, byte priority)
    {
        var (advBase, advSkew) = priority == 0 ? (CarpAdvert.BowOut, CarpAdvert.BowOut) : (_advBase, CarpElection.AdvSkew(priority));
        return CarpAdvert.Write(frame, path, _vhid, advBase, advSkew, unchecked(++_counter), Key);
    }
}
