using System.Net;
using System.Threading.Channels;
using HaActors.Net.Providers;

namespace HaActors.Net.Tests.Providers;

public sealed class RouteReconcilerTests
{
    private readonly HeldProvider _provider = new();

    [Fact]
    public async Task Hanging_provider_API_call_times_out_before_the_next_call_starts()
    {
        using var route = Start(TimeSpan.FromMilliseconds(200));
        var first = await _provider.NextQueryAsync();
        route.RecheckRoute();
        await _provider.NextQueryAsync();

        Assert.True(first.Task.IsCanceled);
        Assert.Contains("no result within", route.StatusFor("web").Error);
    }

    [Fact]
    public async Task Unexpected_provider_exception_is_reported_without_its_message_and_the_call_is_retried()
    {
        using var route = Start(TimeSpan.FromMinutes(10));
        (await _provider.NextQueryAsync()).SetException(new FormatException("secret"));
        await _provider.NextQueryAsync();

        Assert.Equal("the query failed: unexpected response (FormatException)", route.StatusFor("web").Error);
    }

    private RouteReconciler Start(TimeSpan timeout)
    {
        // These tests concern queries, so no claim may come between them.
        var timings = TestProvider.Settings.Timings with { Timeout = timeout, ClaimDelay = TimeSpan.FromHours(1) };
        var settings = TestProvider.Settings with { Timings = timings };
        var account = new ProviderAccount(settings, _provider, new CallBudget(1000, TimeProvider.System));
        var route = new RouteReconciler(IPAddress.Parse("203.0.113.7"), account, TimeProvider.System, () => { });
        route.SetOwner(true);
        return route;
    }

    private sealed class HeldProvider : IAddressProvider
    {
        private readonly Channel<TaskCompletionSource<RouteTarget>> _queries = Channel.CreateUnbounded<TaskCompletionSource<RouteTarget>>();

        public Task<TaskCompletionSource<RouteTarget>> NextQueryAsync() =>
            _queries.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        public Task<RouteTarget> QueryAsync(IPAddress address, CancellationToken cancel)
        {
            var query = new TaskCompletionSource<RouteTarget>();
            cancel.Register(() => query.TrySetCanceled(cancel));
            _queries.Writer.TryWrite(query);
            return query.Task;
        }

        public Task ClaimAsync(IPAddress address, CancellationToken cancel) => Task.CompletedTask;
    }
}
