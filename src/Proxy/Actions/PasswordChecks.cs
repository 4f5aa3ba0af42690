using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>
/// Basic authentication on one loop. Credentials that are not known yet are verified on another thread, and simultaneous requests with the
/// same credentials share that verification. Only a verification allocates.
/// </summary>
internal sealed class PasswordChecks(EventLoop loop)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<Key, Verification> _running = [];

    /// <param name="challenge">The response to a request without credentials.</param>
    public StageResult Authenticate(RequestContext request, scoped in MessageView view, UserList users, Challenge challenge)
    {
        Span<byte> credentials = stackalloc byte[UserList.MaxCredentialsLength];
        credentials = credentials[..BasicCredentials.Read(view, credentials)];
        if (TryAdmit(request, users.FindVerified(credentials)))
            return StageResult.Continue;
        if (credentials.IsEmpty)
            return challenge.Send(request);
        var key = new Key(users, users.Fingerprint(credentials));
        if ((_running.GetValueOrDefault(key) ?? TryStart(key, credentials, request.Client)) is not { } verification)
            return request.Fail(503, "too many passwords are being verified", SessionOutcome.NoResources);
        verification.Waiters.Add(request);
        return request.Suspend(verification, Timeout);
    }

    private static bool TryAdmit(RequestContext request, byte[]? user)
    {
        request.User = user;
        if (user is not null)
            request.PassedLogins |= LoginKinds.Password;
        return user is not null;
    }

    private Verification? TryStart(Key key, ReadOnlySpan<byte> credentials, IRuleClient client)
    {
        // Identify an IPv6 client by its /64, because it can choose any address in that network.
        var source = client.Source;
        var network = (ushort)StableHash.Compute(source.AddressBytes[..Math.Min(source.AddressBytes.Length, 8)]);
        var check = new PasswordCheck(
            key.Users, credentials.ToArray(), network, (_, user) => loop.PostUnlessStopped(_ => OnVerified(key, user)));
        if (!PasswordVerifier.Shared.TryAdd(check))
            return null;
        return _running[key] = new Verification(this, key, check);
    }

    private void OnVerified(Key key, byte[]? user)
    {
        if (!_running.Remove(key, out var verification))
            return;
        foreach (var request in verification.Waiters)
        {
            if (TryAdmit(request, user))
                request.PendingLogin = null;
            request.Resume();
        }
    }

    private readonly record struct Key(UserList Users, UInt128 Fingerprint);

    private sealed class Verification(PasswordChecks owner, Key key, PasswordCheck check) : IAwaitedWork
    {
        public HashSet<RequestContext> Waiters { get; } = [];

        public void Cancel(RequestContext request)
        {
            Waiters.Remove(request);
            if (Waiters.Count > 0)
                return;
            check.Cancel();
            owner._running.Remove(key);
        }
    }
}
