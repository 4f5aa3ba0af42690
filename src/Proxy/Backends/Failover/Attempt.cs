namespace HaActors.Proxy.Backends.Failover;

/// <summary>One request on one server.</summary>
/// <param name="Class">See <see cref="RequestClasses.Classify"/>.</param>
/// <param name="SentAt">The loop time at which the server had the whole request.</param>
/// <param name="IsWrite">True if the method is not safe.</param>
internal readonly record struct Attempt(ServerRecord Server, uint Class, long SentAt, bool IsWrite = false);
