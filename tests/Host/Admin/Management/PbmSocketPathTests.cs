using HaActors.Host.Admin.Management;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Management;

public sealed class PbmSocketPathTests
{
    [Fact]
    public void Regular_file_at_the_path_of_the_pbm_socket_is_not_deleted()
    {
        using var files = new TempFiles();
        var path = files.Write("pbm.sock", "data");

        Assert.Throws<IOException>(() => PbmListener.OpenUnixSocket(path));

        Assert.Equal("data", File.ReadAllText(path));
    }
}
