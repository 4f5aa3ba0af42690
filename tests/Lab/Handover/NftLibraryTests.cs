using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Lab.Tests.Handover;

/// <summary>Runs alone because it opens many file descriptors in this process.</summary>
[Collection(LabCollection.Name)]
public sealed class NftLibraryTests
{
    [Fact]
    public void Opening_the_nftables_library_throws_when_file_descriptor_numbers_are_too_high()
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package nftables");
        var taken = new List<FileStream>();
        try
        {
            do
                taken.Add(File.OpenRead("/dev/null"));
            while (taken[^1].SafeFileHandle.DangerousGetHandle() < 1100);
            var refusal = Assert.Throws<LinuxException>(() => new NftLibrary());
            Assert.Equal(Errno.TooManyFiles, refusal.Errno);
        }
        finally
        {
            taken.ForEach(file => file.Dispose());
        }
    }

    [Fact]
    public void Disposed_library_rejects_scripts()
    {
        LabFixture.Require();
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package nftables");
        var library = new NftLibrary();
        Assert.True(library.TryRun("list tables", out _));
        library.Dispose();
        Assert.False(library.TryRun("list tables", out _));
    }
}
