using System.Net;
using HaActors.Host.Admin.Web;

namespace HaActors.Host.Tests.Admin.Web;

public sealed class LoginThrottleTests
{
    [Fact]
    public async Task Cancelled_login_attempts_do_not_delay_other_attempts()
    {
        var pace = new LoginThrottle(TimeProvider.System);
        pace.RecordFailure(IPAddress.Loopback);
        using var disconnected = new CancellationTokenSource();
        var guesses = Enumerable.Range(0, 2000).Select(_ => pace.WaitAsync(IPAddress.Loopback, disconnected.Token)).ToList();
        await disconnected.CancelAsync();

        // Serving all the cancelled attempts would take 500 s.
        await pace.WaitAsync(IPAddress.Loopback, CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(60));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(guesses));
    }
}
