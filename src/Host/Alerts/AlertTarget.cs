namespace HaActors.Host.Alerts;

/// <summary>One way to reach the operator. <see cref="AlertChannels"/> creates it, and <see cref="DeliveryRules"/> apply to it.</summary>
/// <param name="Name">Unique, and without secrets.</param>
/// <param name="Send">Throws unless the receiver accepts the message.</param>
internal sealed record AlertTarget(string Name, Func<Alert, CancellationToken, Task> Send)
{
    /// <summary>The entry of <c>ha.alerts.targets</c>. Its channels share this name and the filter.</summary>
    public string ConfiguredName { get; init; } = Name;

    public AlertFilter Filter { get; init; } = AlertFilter.All;

    /// <summary>True for PagerDuty, which keeps an incident for each cause. A message may then have only one cause.</summary>
    public bool IsPerCause { get; init; }

    /// <summary>Makes one attempt. Returns null on success, otherwise the reason, which contains no URL or login.</summary>
    public async Task<string?> TrySendAsync(Alert alert) => (await AlertAttempt.RunAsync(cancel => Send(alert, cancel)))?.Reason;
}
