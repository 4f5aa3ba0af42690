using HaActors.Net.Native;

namespace HaActors.Net.Tests.Native;

/// <summary>The flushes show only in the system calls, which the lab's DurableWriteTests traces.</summary>
public sealed class AtomicFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private string Target => Path.Combine(_folder.FullName, "state");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Reader_of_the_replaced_file_still_sees_its_whole_content()
    {
        File.WriteAllText(Target, "old content");
        using var reader = File.OpenText(Target);

        AtomicFile.Write(Target, "new"u8);

        Assert.Equal("old content", reader.ReadToEnd());
        Assert.Equal("new", File.ReadAllText(Target));
        Assert.Single(_folder.GetFiles());
    }

    [Fact]
    public void Full_disk_leaves_the_old_content_and_no_temporary_file()
    {
        File.WriteAllText(Target, "old");
        File.CreateSymbolicLink($"{Target}.new", "/dev/full");

        Assert.Throws<IOException>(() => AtomicFile.Write(Target, "new"u8));

        Assert.Equal("old", File.ReadAllText(Target));
        Assert.Single(_folder.GetFiles());
    }

    [Fact]
    public void Secret_does_not_inherit_the_mode_of_a_file_left_by_a_crash()
    {
        File.WriteAllText($"{Target}.new", "left by a crash");
        File.SetUnixFileMode($"{Target}.new", UnixFileMode.UserWrite | UnixFileMode.OtherRead);

        AtomicFile.WritePrivate(Target, "secret"u8);

        Assert.Equal("secret", File.ReadAllText(Target));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Target));
    }
}
