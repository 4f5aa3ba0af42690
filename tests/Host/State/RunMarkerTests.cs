using HaActors.Host.Backup;
using HaActors.Host.State;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.State;

public sealed class RunMarkerTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Only_a_process_that_did_not_stop_or_upgrade_has_crashed(bool hasStopped, bool isUpgraded, bool hasCrashed)
    {
        var marker = Open(isUpgraded: false);
        marker.Refresh();
        marker.SetLeaving(hasStopped);
        marker.Refresh();

        Assert.False(marker.WasLeftBehind);
        Assert.Equal(hasCrashed, Open(isUpgraded).WasLeftBehind);
    }

    [Fact]
    public void Backup_of_a_running_node_restores_no_crash()
    {
        Open(isUpgraded: false).Refresh();

        Assert.Single(Directory.GetFiles(_files.Folder));
        Assert.Empty(BackupCollector.ListState(_files.Folder));
    }

    private RunMarker Open(bool isUpgraded) => new(Path.Combine(_files.Folder, RunMarker.FileName), isUpgraded);
}
