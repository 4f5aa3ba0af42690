using System.Collections.Concurrent;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Passwords;

namespace HaActors.Net.Tests.Passwords;

public sealed class PasswordVerifierTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public void Client_with_many_pending_password_checks_is_limited_and_does_not_delay_other_clients()
    {
        var (verifier, users) = (new PasswordVerifier(), new UserList(new Dictionary<string, string>()));
        var (completed, proceed) = (new BlockingCollection<int>(), new ManualResetEventSlim());

        var accepted = Enumerable.Range(0, 1000).Count(_ => TryAdd(client: 1));
        Assert.True(TryAdd(client: 2));
        proceed.Set();

        Assert.Equal(PasswordVerifier.MaxWaitingPerClient, accepted);
        using var timeout = new CancellationTokenSource(TestTimeout);
        Assert.Equal([1, 2, 1], completed.GetConsumingEnumerable(timeout.Token).Take(3).ToArray());

        bool TryAdd(ushort client) => verifier.TryAdd(new PasswordCheck(users, "a:b"u8.ToArray(), client, (_, _) =>
        {
            proceed.Wait(TestTimeout);
            completed.Add(client);
        }));
    }

    // The hashes are from openssl passwd -apr1.
    [Theory]
    [InlineData("", "$apr1$abcdefgh$L.PT565ESX4Tp2bqNs7Ie.")]
    [InlineData("a", "$apr1$x$16j9.5e7KiXmuYFAYpPJM/")]
    [InlineData("secret", "$apr1$Zx./09aB$rHUIZ1xXIA1FuOx14gNzO0")]
    [InlineData("sixteen-letters!", "$apr1$12345678$embel0U/KoMzGUyAdkeSV/")]
    [InlineData("größer: a phrase of more than thirty-two bytes", "$apr1$saltsalt$qWSbSM8fBqItMPsCY39em.")]
    public void Default_hash_of_htpasswd_admits_only_its_password(string password, string hash)
    {
        Assert.True(PasswordHash.IsSupported(hash));
        Assert.True(PasswordHash.Verify(Encoding.UTF8.GetBytes(password), hash));
        Assert.False(PasswordHash.Verify(Encoding.UTF8.GetBytes($"{password}x"), hash));
        Assert.False(PasswordHash.Verify(Encoding.UTF8.GetBytes($"{password}\0"), hash));
    }

    [Fact]
    public void Verified_credentials_are_recognized_without_allocation()
    {
        var users = new UserList(new Dictionary<string, string> { ["a"] = PasswordHash.Create("b") });
        Assert.Null(users.FindVerified("a:b"u8));
        Assert.NotNull(users.Verify("a:b"u8, PasswordHash.Verify));
        Assert.NotNull(users.FindVerified("a:b"u8));

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 20_000; i++)
            users.FindVerified("a:b"u8);
        Assert.Equal(0, (GC.GetAllocatedBytesForCurrentThread() - before) / 20_000);
    }
}
