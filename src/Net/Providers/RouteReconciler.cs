using System.Net;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>A provider's client and the call budget that all its addresses share.</summary>
internal sealed record ProviderAccount(ProviderSettings Settings, IAddressProvider Client, CallBudget Budget);

/// <summary>Makes the calls that the <see cref="RouteState"/> of one address requests, one at a time. Thread-safe.</summary>
internal sealed class RouteReconciler : IDisposable
{
    // Adverts from a competing Master count as one conflict if they are less than this far apart, so that they do not each trigger a query.
    private static readonly TimeSpan ConflictGap = TimeSpan.FromSeconds(1.5);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IPAddress _address;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly Action _onChanged;
    private readonly RouteState _state;
    private readonly ITimer _timer;
    private ProviderAccount _account;
    private TimeSpan _conflictEndsAt;
    private bool _isCalling;
    private bool _isDisposed;

    /// <param name="onChanged">Called without a lock after each call.</param>
    public RouteReconciler(IPAddress address, ProviderAccount account, TimeProvider time, Action onChanged)
    {
        (_address, _account, _time, _start, _onChanged) = (address, account, time, time.GetTimestamp(), onChanged);
        _state = new RouteState(account.Settings);
        _timer = time.CreateTimer(_ => _ = CallIfDueAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private TimeSpan Now => _time.GetElapsedTime(_start);

    public RouteStatus StatusFor(string vip)
    {
        lock (_lock)
        {
            var detail = _state.Target switch
            {
                null => $"it is not yet known to which server the provider routes {_address}",
                { IsBlocked: true } => $"{_address} is blocked by the provider",
                { Server: null } => $"{_address} is not assigned to a server",
                var target => $"{_address} was last seen routed to server {target.Server}",
            };
            return new RouteStatus(vip, _account.Settings.Name, _state.IsRouted, detail, _state.Error, _state.Claims)
            {
                HasLateClaim = _state.HasLateClaim,
                HasFailedClaim = _state.HasFailedClaim,
            };
        }
    }

    public void SetAccount(ProviderAccount account) => Update(() =>
    {
        if (account != _account)
            _state.SetProvider(account.Settings, Now);
        _account = account;
    });

    public void SetOwner(bool isOwner) => Update(() => _state.SetOwner(isOwner, Now));

    public void RecheckRoute() => Update(() => _state.ScheduleRecheck(Now));

    public void OnContested() => Update(() => _state.OnContested(Now));

    public void Yield(TimeSpan duration) => Update(() => _state.YieldUntil(Now + duration));

    public void OnCompetingAdvert() => Update(() =>
    {
        if (Now >= _conflictEndsAt)
            _state.ScheduleRecheck(Now);
        _state.StartFastPolling(Now);
        _conflictEndsAt = Now + ConflictGap;
    });

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer.Dispose();
        }

        _stop.Cancel();
    }

    private void Update(Action change)
    {
        lock (_lock)
        {
            change();
            WakeAfter(_state.Next.At - Now);
        }
    }

    private void WakeAfter(TimeSpan delay)
    {
        if (!_isCalling && !_isDisposed)
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(delay.TotalMilliseconds))), Timeout.InfiniteTimeSpan);
    }

    private async Task CallIfDueAsync()
    {
        if (TryBeginCall() is var (call, account))
        {
            var applyResult = await CallAsync(call, account).ConfigureAwait(false);
            Update(() =>
            {
                _isCalling = false;
                applyResult();
            });
        }

        _onChanged();
    }

    private (ProviderCall, ProviderAccount)? TryBeginCall()
    {
        lock (_lock)
        {
            var call = _state.Next;
            if (_isCalling || _isDisposed || call.At > Now)
            {
                WakeAfter(call.At - Now);
                return null;
            }

            if (!_account.Budget.TryAcquire(call.IsUrgent, call.IsClaim))
            {
                if (call.IsUrgent)
                    _state.OnThrottled(Now);
                // The random delay prevents one address from always getting the next call that the budget allows.
                WakeAfter(_account.Settings.Timings.RetryInterval * Random.Shared.NextDouble());
                return null;
            }

            _isCalling = true;
            _state.OnCallStarted(call, Now);
            return (call, _account);
        }
    }

    /// <summary>
    /// Makes one call and returns the action that applies its result. A claim is not cancelled when the VIP is lost, because the provider
    /// would complete it anyway and peers must learn when the claim has ended.
    /// </summary>
    private async Task<Action> CallAsync(ProviderCall call, ProviderAccount account)
    {
        var (startedAt, limit) = (Now, account.Settings.Timings.Timeout);
        using var timeout = new CancellationTokenSource(limit, _time);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stop.Token);
        try
        {
            if (call.IsClaim)
            {
                await account.Client.ClaimAsync(_address, cancel.Token).ConfigureAwait(false);
                return () => _state.OnClaimed(Now);
            }

            var target = await account.Client.QueryAsync(_address, cancel.Token).ConfigureAwait(false);
            return () => _state.OnQueried(target, startedAt, Now);
        }
        catch (Exception e)
        {
            // Catch everything, so that a malformed response cannot stop reconciliation. Show only our own exception messages, because
            // others could quote the request.
            var reason = e switch
            {
                ProviderException => e.Message,
                OperationCanceledException => $"no result within {limit.TotalSeconds:0.#} s",
                _ => $"unexpected response ({e.GetType().Name})",
            };
            return () => _state.OnFailed(call, $"the {(call.IsClaim ? "claim" : "query")} failed: {reason}", Now);
        }
    }
}
