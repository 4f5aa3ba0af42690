using HaActors.Net.Native;

namespace HaActors.Net.Tests.Native;

public sealed class FreeSpaceTests
{
    [Fact]
    public void Free_space_is_counted_in_fragments_and_not_in_the_size_of_transfers()
    {
        // The struct statfs of asm-generic/statfs.h, with the sizes that virtiofs reports.
        long[] system =
        [
            0x6573_5546,    // f_type
            1 << 20,        // f_bsize
            1000,           // f_blocks
            300,            // f_bfree
            250,            // f_bavail
            70,             // f_files
            60,             // f_ffree
            0,              // f_fsid
            255,            // f_namelen
            4096,           // f_frsize
            0, 0, 0, 0, 0,  // f_flags and f_spare
        ];

        Assert.Equal(250L * 4096, PathCalls.FreeSpaceOf(system));
    }
}
