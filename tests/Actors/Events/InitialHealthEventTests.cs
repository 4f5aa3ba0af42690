using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Tests.Events;

public sealed class InitialHealthEventTests
{
    [Fact]
    public void Small_backend_logs_one_event_per_server() =>
        Assert.Equal(Enumerable.Range(1, 20).Select(i => $"app/s{i} up: L4OK"), Between(null, Backend(20, last: HealthState.Up)));

    [Fact]
    public void Large_backend_logs_one_summary_for_healthy_servers_and_one_event_per_failed_server()
    {
        var (waiting, allChecked) = (Backend(21, last: HealthState.Starting), Backend(21, last: HealthState.Down));

        Assert.Empty(Between(null, waiting));
        Assert.Equal(["app/s21 down: L4CON", "app 20 of 21 servers are up"], Between(waiting, allChecked));
        Assert.Equal(["app/s21 up: L4OK"], Between(allChecked, Backend(21, last: HealthState.Up)));
    }

    private static IEnumerable<string> Between(HealthMessages.BackendChanged? before, HealthMessages.BackendChanged now) =>
        ChangeEvents.Detect(before, now).Select(change => $"{change.Subject} {change.Text}");

    /// <param name="last">State of its last server; the others are up.</param>
    private static HealthMessages.BackendChanged Backend(int servers, HealthState last) => new("app", false,
    [
        .. from i in Enumerable.Range(1, servers)
           let state = i == servers ? last : HealthState.Up
           let result = new ProbeResult(state == HealthState.Up ? ProbeCode.L4OK : ProbeCode.L4CON, "", TimeSpan.Zero)
           select new HealthMessages.BackendServer($"s{i}", "127.0.0.1:80", 100, state, result, DateTimeOffset.UnixEpoch),
    ]);
}
