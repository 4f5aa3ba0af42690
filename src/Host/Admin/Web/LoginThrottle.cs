using System.Net;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// Slows password guessing. After a failed login, all attempts from that address are queued and delayed, whether or not their password is
/// correct, so that the response time does not reveal the result. Thread-safe.
/// </summary>
internal sealed class LoginThrottle(TimeProvider time)
{
    /// <summary>
    /// Allows four password guesses per second. A monitoring system that has the same source address as an attacker still gets its response
    /// within seconds.
    /// </summary>
    public static readonly TimeSpan AttemptInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>An address is no longer throttled after this long without a failed login.</summary>
    private static readonly TimeSpan FailureExpiry = TimeSpan.FromMinutes(1);

    /// <summary>Addresses beyond this limit share one queue.</summary>
    private const int MaxAddresses = 1000;

    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<IPAddress, AddressState> _throttled = [];

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>
    /// Waits until the next login attempt from the address may proceed. Completes immediately unless the address has recently failed a
    /// login. A canceled request does not delay other requests.
    /// </summary>
    public Task WaitAsync(IPAddress address, CancellationToken cancel)
    {
        lock (_lock)
        {
            if (Find(address) is not { } state)
                return Task.CompletedTask;
            state.QueueTail = PauseAsync(state.QueueTail, cancel);
            return state.QueueTail.WaitAsync(cancel);
        }
    }

    /// <returns>The number of consecutive failed logins from the address.</returns>
    public int RecordFailure(IPAddress address)
    {
        lock (_lock)
        {
            var now = Now;
            if (Find(address) is not { } state)
            {
                foreach (var old in _throttled.Where(each => each.Value.LastFailure + FailureExpiry < now)
                    .Select(each => each.Key)
                    .ToArray())
                {
                    _throttled.Remove(old);
                }

                var key = _throttled.Count < MaxAddresses ? address : IPAddress.None;
                if (!_throttled.TryGetValue(key, out state))
                    _throttled[key] = state = new AddressState();
            }

            state.LastFailure = now;
            return ++state.Failures;
        }
    }

    private async Task PauseAsync(Task before, CancellationToken cancel)
    {
        await before;
        await Task.Delay(AttemptInterval, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Returns null if the address has no recent failure.</summary>
    private AddressState? Find(IPAddress address) =>
        (_throttled.GetValueOrDefault(address)
            ?? (_throttled.Count >= MaxAddresses ? _throttled.GetValueOrDefault(IPAddress.None) : null)) is { } found
        && found.LastFailure + FailureExpiry >= Now ? found : null;

    private sealed class AddressState
    {
        /// <summary>Completes when the last queued login attempt has been allowed to proceed.</summary>
        public Task QueueTail { get; set; } = Task.CompletedTask;

        public TimeSpan LastFailure { get; set; }

        public int Failures { get; set; }
    }
}
