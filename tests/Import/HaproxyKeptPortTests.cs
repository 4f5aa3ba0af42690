namespace HaActors.Import.Tests;

public sealed class HaproxyKeptPortTests
{
    [Theory]
    [InlineData("10.0.10.5 check port 21", true)]
    [InlineData("10.0.10.5:21", false)]
    public void Large_port_range_is_kept_unless_a_server_has_its_own_port(string second, bool keepsPort)
    {
        var import = ImportRun.Of(haproxy: $"listen ftp\nbind *:21,*:30000-30500\nserver a 10.0.10.4\nserver b {second}");

        Assert.Equal(keepsPort, import.AssertValid().Backends.Single().Balancing.KeepsPort);
        Assert.Equal(!keepsPort, import.ErrorText.Contains("Write a backend for each port"));
    }
}
