using System.Net;
using System.Security.Cryptography;
using HaActors.Host.Revisions;

namespace HaActors.Host.Joining;

/// <summary>The tokens that this node has issued and that are still valid. They are never stored. Thread-safe.</summary>
internal sealed class Invitations(TimeProvider time)
{
    public const int MaxOpen = 64;

    public const string All = "all";

    private readonly Lock _lock = new();
    private readonly List<Invitation> _open = [];

    public void Add(JoinToken token, TimeSpan lifetime)
    {
        lock (_lock)
        {
            RemoveExpired();
            if (_open.Count >= MaxOpen)
                throw new RevisionException($"{MaxOpen} tokens are unused; use one, or wait until one has expired");
            _open.Add(new Invitation(token, time.GetTimestamp(), lifetime));
        }
    }

    /// <summary>Reserves a valid token for the first address that presents it. That machine may retry until it has joined.</summary>
    public bool TryClaim(byte[] secret, IPAddress client)
    {
        lock (_lock)
            return Find(secret) is { } invitation && (invitation.Client ??= client).Equals(client);
    }

    /// <summary>Returns true once for each token.</summary>
    public bool TryRedeem(byte[] secret)
    {
        lock (_lock)
            return Find(secret) is { } invitation && _open.Remove(invitation);
    }

    /// <summary>Also stops a join that has presented the token but has not used it up. Returns the number of revoked tokens.</summary>
    /// <param name="id">A <see cref="JoinToken.Id"/>, or <see cref="All"/>.</param>
    public int Revoke(string id)
    {
        lock (_lock)
        {
            RemoveExpired();
            return _open.RemoveAll(each => id == All || each.Token.Id == id);
        }
    }

    /// <summary>Returns a line for each token.</summary>
    public List<string> Describe()
    {
        lock (_lock)
        {
            RemoveExpired();
            return _open.ConvertAll(each =>
                $"{each.Token.Id} expires in {Math.Ceiling((each.Lifetime - time.GetElapsedTime(each.IssuedAt)).TotalMinutes)} min"
                + (each.Client is null ? "" : $", presented by {each.Client}"));
        }
    }

    private Invitation? Find(byte[] secret)
    {
        RemoveExpired();
        return _open.Find(each => CryptographicOperations.FixedTimeEquals(each.Token.Secret, secret));
    }

    private void RemoveExpired() => _open.RemoveAll(each => time.GetElapsedTime(each.IssuedAt) >= each.Lifetime);

    private sealed record Invitation(JoinToken Token, long IssuedAt, TimeSpan Lifetime)
    {
        public IPAddress? Client { get; set; }
    }
}
