using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Cli;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class ExposedFilesTests : IDisposable
{
    private const UnixFileMode OwnersOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode WorldReadable = OwnersOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly TestCa _ca = new();

    private string File => Path.Combine(_ca.Folder, "node.conf");

    public void Dispose() => _ca.Dispose();

    [Theory]
    [InlineData("path /reset_password", false)]
    [InlineData("hdr(x-a) abc", true)]
    public void Acl_with_a_secret_name_is_reported_only_if_it_can_hold_a_credential(string acl, bool isSecret) =>
        Assert.Equal(isSecret, Secrets.Redact("ha.frontends.www.acls.reset_password", acl, onlyKnownSecrets: true) != acl);

    [Fact]
    public void World_readable_keys_and_passwords_produce_a_warning()
    {
        var issued = _ca.Issue("www");
        System.IO.File.AppendAllText(issued.Certificate, $"\n{System.IO.File.ReadAllText(_ca.CaFile)}");
        var key = issued.Certificate + ".key";
        System.IO.File.Copy(issued.Key, key);
        System.IO.File.WriteAllText(File, $$"""
            {{TestConfig.Node}}
            ha.frontends.www { bind = "*:443", backend = app, tls.certificates = "{{issued.Certificate}}" }
            ha.backends.app { check { type = redis, password = hunter2 }, servers.s.address = "10.77.0.12:443" }
            """);

        var shared = Path.Combine(_ca.Folder, "cluster.key");
        System.IO.File.WriteAllText(shared, ClusterKey.GenerateFileText());

        Set(WorldReadable, key, File, shared);
        Assert.Empty(Notes());      // other accounts cannot enter the folder
        new DirectoryInfo(_ca.Folder).UnixFileMode |= UnixFileMode.OtherExecute;
        Assert.Equal(
            [
                $"note: ha.frontends.www.tls.certificates: every user on this machine can read the private key in {key}",
                $"note: ha.cluster.key: every user on this machine can read the private key in {shared}",
                $"note: ha.backends.app.check.password: every user on this machine can read this secret in {File}",
            ],
            Notes());
        Set(OwnersOnly, key, File, shared);
        Assert.Empty(Notes());
    }

    [Theory]
    [InlineData("respond { status = 410, body = \"Your password has expired\" }", 0)]
    [InlineData("to = \"10.77.0.12:80\", request-headers.Authorization = \"Bearer \"${EXPOSED_FILES_KEY}", 0)]
    [InlineData("to = \"10.77.0.12:80\", request-headers { X-Token = ${EXPOSED_FILES_KEY}, Authorization = written }", 1)]
    public void Only_a_secret_that_is_in_the_file_produces_a_warning(string keys, int count)
    {
        Environment.SetEnvironmentVariable("EXPOSED_FILES_KEY", "hunter2");
        System.IO.File.WriteAllText(File, $"{TestConfig.Node}ha.sites.\":80\" {{ {keys} }}");
        Set(WorldReadable, File);
        new DirectoryInfo(_ca.Folder).UnixFileMode |= UnixFileMode.OtherExecute;

        Assert.Equal(count, Notes().Count(note => note.Contains("this secret", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("${EXPOSED_FILES_LOGIN}\":written\"", 1)]
    [InlineData("\"admin:\"${EXPOSED_FILES_LOGIN}", 0)]
    public void Login_produces_a_warning_if_its_password_is_in_the_file(string login, int count)
    {
        Environment.SetEnvironmentVariable("EXPOSED_FILES_LOGIN", "hunter2");
        System.IO.File.WriteAllText(
            File, $"{TestConfig.Node}ha.sites.\":80\".respond = hi\nha.admin.http {{ bind = \"127.0.0.1:8404\", auth = [{login}] }}");
        Set(WorldReadable, File);
        new DirectoryInfo(_ca.Folder).UnixFileMode |= UnixFileMode.OtherExecute;

        Assert.Equal(count, Notes().Count(note => note.Contains("this secret", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("ha.alerts.webhook = \"https://hooks.test/\"${EXPOSED_FILES_PART}", 0)]
    [InlineData("ha.alerts.webhook = \"https://\"${EXPOSED_FILES_PART}\"/written\"", 1)]
    [InlineData("ha.alerts { mail = \"a@example.com\", smtp = \"smtp://a:\"${EXPOSED_FILES_PART}\"@10.77.0.25\" }", 0)]
    [InlineData("ha.alerts { mail = \"a@example.com\", smtp = \"smtp://a:written@\"${EXPOSED_FILES_PART} }", 1)]
    [InlineData("ha.sites.\":81\" { to = \"10.77.0.12:80\", health = \"/up?token=\"${EXPOSED_FILES_PART}\"&full=1\" }", 0)]
    [InlineData("ha.sites.\":81\" { to = \"10.77.0.12:80\", health = \"/up?token=written&node=\"${EXPOSED_FILES_PART} }", 1)]
    public void Variable_for_another_part_of_a_value_does_not_hide_its_secret(string keys, int count)
    {
        Environment.SetEnvironmentVariable("EXPOSED_FILES_PART", "hunter2");
        System.IO.File.WriteAllText(File, $"{TestConfig.Node}ha.sites.\":80\".respond = hi\n{keys}");
        Set(WorldReadable, File);
        new DirectoryInfo(_ca.Folder).UnixFileMode |= UnixFileMode.OtherExecute;

        Assert.Equal(count, Notes().Count(note => note.Contains("this secret", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("ha.admin.http { bind = \"127.0.0.1:8404\", auth = [] }", 0)]
    [InlineData("ha.alerts { mail = \"a@example.com\", smtp = \"smtp://10.77.0.25:25\" }", 0)]
    [InlineData("ha.alerts { mail = \"a@example.com\", smtp = \"smtp://a:hunter2@10.77.0.25:587\" }", 1)]
    public void Key_that_can_hold_a_login_produces_a_warning_only_with_one(string keys, int count)
    {
        System.IO.File.WriteAllText(File, $"{TestConfig.Node}ha.sites.\":80\".respond = hi\n{keys}");
        Set(WorldReadable, File);
        new DirectoryInfo(_ca.Folder).UnixFileMode |= UnixFileMode.OtherExecute;

        Assert.Equal(count, Notes().Count(note => note.Contains("this secret", StringComparison.Ordinal)));
    }

    private static void Set(UnixFileMode mode, params string[] files)
    {
        foreach (var file in files)
            System.IO.File.SetUnixFileMode(file, mode);
    }

    private string[] Notes()
    {
        using var errors = new StringWriter();
        Assert.Equal(ExitStatus.Success, CheckCommand.Run(File, TestConfig.Machine, TextWriter.Null, errors));
        return errors.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
