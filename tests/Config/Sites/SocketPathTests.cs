using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class SocketPathTests
{
    [Theory]
    [InlineData("/run/php/php-fpm.sock")]
    [InlineData("unix//run/php/php-fpm.sock")]
    public void Socket_in_the_spelling_of_another_program_gets_the_right_form(string socket) =>
        Assert.Contains("\"unix:/PATH\"", TestConfig.ReadSingleError($"ha.sites.\":80\" {{ root = /srv, php = \"{socket}\" }}").Rule);
}
