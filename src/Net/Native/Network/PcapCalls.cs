using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Direct libpcap calls for values that SharpPcap hides or reads incorrectly. Its handles are <c>pcap_t</c> pointers. The caller must keep
/// the handle open.
/// </summary>
internal static unsafe class PcapCalls
{
    // The offset of the length in struct pcap_pkthdr (pcap/pcap.h). It follows the timestamp, which has 16 bytes on 64-bit systems.
    private const int LengthInHeader = 16;

    private static readonly nint Library = PcapLibrary.TryLoad() ?? throw new DllNotFoundException(PcapLibrary.Missing);
    private static readonly delegate* unmanaged<nint, int> GetFd =
        (delegate* unmanaged<nint, int>)NativeLibrary.GetExport(Library, "pcap_get_selectable_fd");
    private static readonly delegate* unmanaged<nint, Statistics*, int> GetStatistics =
        (delegate* unmanaged<nint, Statistics*, int>)NativeLibrary.GetExport(Library, "pcap_stats");

    /// <summary>The capture socket of a handle, which is readable when frames are queued.</summary>
    public static int GetDescriptor(SafeHandle capture) => GetFd(capture.DangerousGetHandle());

    /// <summary>The bytes of a captured frame. Valid until the next frame is read.</summary>
    public static ReadOnlySpan<byte> GetFrame(nint header, nint data) => new((void*)data, *(int*)(header + LengthInHeader));

    /// <summary>Frames lost to a full buffer since the capture began; 0 if unknown, for example after the interface was removed.</summary>
    public static long CountDroppedFrames(SafeHandle capture)
    {
        Statistics statistics;
        return GetStatistics(capture.DangerousGetHandle(), &statistics) == 0 ? statistics.Dropped : 0;
    }

    /// <summary>struct pcap_stat, pcap/pcap.h.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Statistics
    {
        public uint Received;
        public uint Dropped;
        public uint DroppedByInterface;
    }
}
