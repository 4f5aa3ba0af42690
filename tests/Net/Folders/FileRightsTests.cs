using System.Diagnostics;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Folders;

/// <summary>The account 4321 deploys into home, and owns the link home/current.</summary>
public sealed class FileRightsTests : IDisposable
{
    private readonly TempFiles _files = new();

    private StaticFolder Site => new($"{_files.Folder}/home/current", "index.html", "");

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("true", true)]
    [InlineData("chgrp -R www-data home/v1; chmod -R u=rwX,g=rX,o= home/v1", true)]
    [InlineData("chown -hR www-data: home; chmod -R u=rwX,g=rX,o= home", true)]
    [InlineData("chown -hR root:www-data home; chmod -R u=rwX,g=rX,o= home", true)]
    [InlineData("chown -hR root: home; chmod 700 . home", true)]
    [InlineData("ln -sfn $PWD/other home/current", true)]
    [InlineData("chown root: home/v1/index.html; chmod 640 home/v1/index.html", false)]
    [InlineData("chmod 600 home/v1/index.html", false)]
    [InlineData("chown -hR root: home; chmod 700 home/v1", false)]
    [InlineData("chmod 700 other; ln -sfn ../other home/current", false)]
    [InlineData("chown www-data other; chmod 700 other; ln -sfn ../other home/current", false)]
    [InlineData("chown root home; chown www-data other; chmod 700 other; ln -sfn ../other home/current; chown -h 4321 home/current", false)]
    [InlineData("chown www-data other/index.html; chmod 600 other/index.html; ln -f other/index.html home/v1/index.html", false)]
    [InlineData("chmod 700 .; ln -sfn ../other home/current", false)]
    public void File_needs_the_rights_of_the_account_and_of_all_owners_on_its_path(string change, bool isServed)
    {
        Arrange(change);
        var expected = isServed ? FileMatch.Index : FileMatch.Forbidden;

        Assert.Equal(expected, Open(new FileLookup(Site, "", IsFolder: true)));
        Assert.Equal(expected, Open(new FileLookup(Site, "", IsFolder: true) { MaySwitch = false }));
        Assert.Equal(isServed, FolderProbe.FindFaultInTime(Site) is null);
    }

    [Fact]
    public void Key_names_another_account_or_group()
    {
        Arrange("chgrp daemon home/v1/index.html; chmod 640 home/v1/index.html");

        Assert.EndsWith(
            $"www-data, the file-user, may not read {_files.Folder}/home/v1/index.html. Change the permissions or file-user",
            FolderProbe.FindFaultInTime(Site));
        Assert.Equal(FileMatch.Index, Open(new FileLookup(Site with { User = "daemon" }, "", IsFolder: true)));
        Assert.Equal(FileMatch.Index, Open(new FileLookup(Site with { User = "nobody:daemon" }, "", IsFolder: true)));
        Assert.Equal(FileMatch.Unreadable, Open(new FileLookup(Site with { User = "no_such_account" }, "", IsFolder: true)));
    }

    [Fact]
    public void Thread_has_its_own_rights_again_after_a_lookup()
    {
        Arrange("true");
        var before = ReadCredentials();

        Open(new FileLookup(Site, "missing", IsFolder: false));

        Assert.Equal(before, ReadCredentials());
    }

    [Theory]
    [InlineData("ln -s loop home/v1/loop", "loop")]
    [InlineData("mkfifo home/v1/pipe", "pipe")]
    [InlineData("ln -s /dev/zero home/v1/device", "device")]
    public void Anything_but_a_regular_file_is_missing(string change, string name)
    {
        Arrange(change);

        Assert.Equal(FileMatch.None, Open(new FileLookup(Site, name, IsFolder: false)));
    }

    private static string[] ReadCredentials() =>
        [.. File.ReadLines("/proc/thread-self/status").Where(line => line.Split(':')[0] is "Uid" or "Gid" or "Groups" or "CapEff")];

    private static FileMatch Open(FileLookup lookup)
    {
        var found = lookup.Open();
        found.File?.Dispose();
        return found.Match;
    }

    private void Arrange(string change)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for files of other accounts");
        _files.Write("home/v1/index.html", "page");
        _files.Write("other/index.html", "other");
        var script = $"chmod -R a+rX .; ln -s v1 home/current; chown -hR 4321:4321 home; {change}";
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = _files.Folder })!;
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }
}
