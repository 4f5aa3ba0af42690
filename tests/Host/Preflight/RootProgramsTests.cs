using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class RootProgramsTests : IDisposable
{
    private const UnixFileMode WorldWritable = (UnixFileMode)0b111_111_111;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("haactors-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("script-user = root", null)]
    [InlineData("script-user = nobody", null)]
    [InlineData(
        "",
        "ha.vips.web.notify-master and all other programs without script-user run as root, because the account haactors_script is missing")]
    public void Program_that_runs_as_root_by_default_produces_a_warning(string line, string? note)
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && !File.ReadAllText("/etc/passwd").Contains("haactors_script"),
            "needs root, and no account haactors_script");
        var notes = RootPrograms.FindWarnings(TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.vips.web { id = 51, addresses = ["10.77.0.101/24"], notify-master = /bin/true, {{line}} }
            """).Services);
        Assert.StartsWith(note ?? "", notes.SingleOrDefault() ?? "");
        Assert.Equal(note is null, !notes.Any());
    }

    [Fact]
    public void Program_that_runs_as_root_is_flagged_if_other_accounts_can_replace_it()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, whose the files are to be");
        var program = Path.Combine(_folder.FullName, "tell");
        File.WriteAllText(program, "");
        Assert.Null(FilePermissions.FindWritableByNonRoot(program));
        Assert.Null(FilePermissions.FindWritableByNonRoot("/bin/sh"));

        File.SetUnixFileMode(program, WorldWritable);
        Assert.Equal(program, FilePermissions.FindWritableByNonRoot(program));
        File.SetUnixFileMode(program, UnixFileMode.UserExecute);
        _folder.UnixFileMode = WorldWritable;
        Assert.Equal(_folder.FullName, FilePermissions.FindWritableByNonRoot(program));

        var link = Path.Combine("/run", _folder.Name);
        File.CreateSymbolicLink(link, program);
        Assert.Equal(_folder.FullName, FilePermissions.FindWritableByNonRoot(link));
        File.Delete(link);
    }
}
