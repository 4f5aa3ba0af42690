using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Status;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

/// <summary>The records in the state folder, and the single file of earlier releases.</summary>
public sealed class AcmeRecordTests : AcmeTest
{
    [Fact]
    public async Task Single_file_is_deleted_only_after_all_its_entries_are_records()
    {
        var original = await StartFromOldFileAsync(certificates: 60);
        Assert.True(Node.File.SaveChanges());
        Assert.Equal(original, File.ReadAllBytes(StateFile));
        Assert.False(Node.File.SaveChanges());

        Assert.False(File.Exists(StateFile));
        Assert.Equal(Node.Table.Digest.Hash, Start("h1").Table.Digest.Hash);
    }

    [Fact]
    public async Task Flush_writes_all_records_for_the_next_program()
    {
        await RenewAsync();
        foreach (var i in Enumerable.Range(0, 60))
            Node.Store(Issued! with { Id = $"{i}" });

        Node.File.Flush();

        Assert.False(File.Exists(StateFile));
        Assert.Equal(Node.Table.Digest.Hash, Start("h1").Table.Digest.Hash);
    }

    [Fact]
    public async Task Certificate_that_was_renewed_during_a_rollback_replaces_the_record()
    {
        await RenewAsync();
        var renewed = Issued! with { Stamp = Issued.Stamp + 1 };
        File.WriteAllBytes(StateFile, new AcmeFormat().Encode([renewed]));
        Node = Start("h1");

        Assert.Equal(renewed, Issued);
    }

    [Fact]
    public async Task Damaged_record_is_reported_at_each_start()
    {
        await RenewAsync();
        Node.File.Flush();
        File.WriteAllText(RecordFile, "{");
        Start("h1").File.SaveChanges();
        Node = Start("h1");

        Assert.Null(Issued);
        Assert.Equal(ProblemKind.State, Assert.Single(Node.Problems.Current).Kind);
    }

    [Fact]
    public async Task Failed_write_is_reported_once_and_repeated()
    {
        File.WriteAllText(RecordFolder, "not a folder");
        await RenewAsync();
        Node.File.SaveChanges();
        Assert.Equal(ProblemKind.Disk, Assert.Single(Node.Problems.Current).Kind);

        File.Delete(RecordFolder);
        Node.File.SaveChanges();
        Assert.Empty(Node.Problems.Current);
        Assert.True(File.Exists(RecordFile));
    }

    [Fact]
    public async Task Key_of_a_removed_site_is_deleted_after_its_expiry()
    {
        await RenewAsync();
        Node.File.SaveChanges();
        Clock.Elapsed += FromDays(100);
        Node.Store(new AcmeRenewal("../other", 0, []));
        Node.Table.RemoveUnused();
        Node.File.SaveChanges();

        Assert.False(File.Exists(RecordFile));
        Assert.Equal(2, Directory.GetFiles(RecordFolder).Length);
    }

    private async Task<byte[]> StartFromOldFileAsync(int certificates)
    {
        await RenewAsync();
        var others = Enumerable.Range(1, certificates - 1).Select(i => Issued! with { Id = $"{i}" });
        var bytes = new AcmeFormat().Encode([.. Node.Table.Entries, .. others]);
        File.WriteAllBytes(StateFile, bytes);
        Directory.Delete(RecordFolder, recursive: true);
        Node = Start("h1");
        return bytes;
    }
}
