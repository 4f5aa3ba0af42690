using HaActors.Net.Native.Processes;

namespace HaActors.Net.Tests.Native;

public sealed class AccountsTests
{
    [Fact]
    public void Account_outlasts_a_failure_of_its_directory_service_but_not_its_deletion()
    {
        const int ioError = 5;
        Accounts.Remember("test", 0, ("web", 7, 8));

        Assert.Equal("web", Accounts.Remember("test", ioError, null)?.Name);
        Assert.Null(Accounts.Remember("test", 0, null));
        Assert.Null(Accounts.Remember("test", ioError, null));
    }
}
