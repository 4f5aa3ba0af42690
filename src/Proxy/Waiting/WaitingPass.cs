using System.Runtime.InteropServices;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Waiting;

/// <summary>A browser's position in a waiting room, as its cookie holds it. The layout is the cookie's format, in little-endian.</summary>
/// <remarks>
/// One time is both its rank and the start of its lifetime. A renewal therefore gives up some rank: it reduces the age to a value that is
/// still above any usual wait. Times and ages are in milliseconds.
/// </remarks>
[StructLayout(LayoutKind.Sequential)]
internal struct WaitingPass
{
    /// <summary>The length of the fields before <see cref="Signature"/>.</summary>
    public const int SignedLength = 16;

    public const long Lifetime = 60 * Minute;

    /// <summary>The age after the renewal for an admitted visitor, who may then be idle for the rest of the lifetime.</summary>
    public const long AdmittedAge = 30 * Minute;

    /// <summary>The age after the renewal for a browser that waits. It returns within seconds, and needs its rank.</summary>
    public const long WaitingAge = 50 * Minute;

    private const long Minute = 60_000, RenewalInterval = 5 * Minute;

    /// <summary>The start of the name of the ticket key that has signed it.</summary>
    public uint KeyName;

    /// <summary>Random, so that browsers that arrive together have different passes.</summary>
    public uint Id;

    /// <summary>The browser's arrival in Unix milliseconds, which all nodes can compare. 0 stands for no pass.</summary>
    public long IssuedAt;

    public UInt128 Signature;

    /// <summary>Returns an unsigned pass.</summary>
    public static WaitingPass Create(long arrival) => new() { Id = (uint)Random.Shared.Next(), IssuedAt = arrival };

    /// <summary>Returns the rank of a request that matches <c>waiting-room-admit</c>. Passes still order such requests.</summary>
    public static long GetAdmittedRank(long? passTime, long now) => Math.Max((passTime ?? now) - AdmittedAge, now - Lifetime);

    /// <summary>Returns the pass to sign in place of this one, or null if neither its age nor its key needs that yet.</summary>
    public readonly WaitingPass? Renew(long age, TicketKey key, long now)
    {
        var isDue = now - IssuedAt >= age + RenewalInterval || KeyName != MemoryMarshal.Read<uint>(key.Name);
        return isDue ? new WaitingPass { Id = Id, IssuedAt = Math.Max(IssuedAt, now - age) } : null;
    }
}
