using System.Net;
using System.Numerics;

namespace HaActors.Import;

/// <summary>Parses networks in imported files, which may use a netmask and have host bits set.</summary>
internal static class ImportNetworks
{
    /// <summary>Returns a network as ADDRESS/LENGTH and an address unchanged; null if the text is neither.</summary>
    public static string? TryNormalize(string text)
    {
        var parts = text.Split('/');
        if (parts.Length > 2 || !IPAddress.TryParse(parts[0], out var address))
            return null;
        if (parts.Length == 1)
            return address.ToString();
        if (int.TryParse(parts[1], out var bits))
            return bits >= 0 && bits <= address.GetAddressBytes().Length * 8 ? $"{ApplyMask(address, bits)}/{bits}" : null;
        if (!IPAddress.TryParse(parts[1], out var mask))
            return null;
        bits = mask.GetAddressBytes().Sum(part => BitOperations.PopCount(part));
        return ApplyMask(IPAddress.Broadcast, bits).Equals(mask) ? $"{ApplyMask(address, bits)}/{bits}" : null;
    }

    private static IPAddress ApplyMask(IPAddress address, int bits)
    {
        var bytes = address.GetAddressBytes();
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] &= (byte)(0xFF00 >> Math.Clamp(bits - (i * 8), 0, 8));
        return new IPAddress(bytes);
    }
}
