using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>Finds libpcap, which only a node with VIPs needs.</summary>
public static class PcapLibrary
{
    public const string Missing = "libpcap is not installed: install the package libpcap0.8 (Debian, Ubuntu) or libpcap (RHEL, Fedora)";

    // The library names in the order in which SharpPcap tries them, so that this class and SharpPcap load the same library.
    private static readonly string[] Names = ["libpcap.so", "libpcap.so.0", "libpcap.so.0.8", "libpcap.so.1"];

    public static bool IsInstalled => TryLoad() is not null;

    internal static nint? TryLoad()
    {
        foreach (var name in Names)
        {
            if (NativeLibrary.TryLoad(name, out var library))
                return library;
        }

        return null;
    }
}
