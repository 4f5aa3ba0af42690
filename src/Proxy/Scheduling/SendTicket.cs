using HaActors.Proxy.Core;

namespace HaActors.Proxy.Scheduling;

/// <summary>The state of one stream in a <see cref="SendQueue"/>. Reused with its stream.</summary>
/// <param name="stream">The object that the queue's owner wakes for a turn.</param>
internal sealed class SendTicket(object stream)
{
    /// <summary>A response keeps its priority for this many bytes: enough for a script or a photo, but not for a download.</summary>
    public const int MaxRankedBytes = 1 << 20;

    public object Stream => stream;

    public long Id { get; private set; }

    public Priority Priority { get; set; }

    /// <summary>The body bytes sent so far.</summary>
    public long Sent { get; set; }

    /// <summary>See <see cref="IStreamChannel.MarkInteractive"/>.</summary>
    public bool IsInteractive { get; set; }

    /// <summary>The connection whose timeout must not expire while other streams use the link; null for none.</summary>
    public Connection? Client { get; set; }

    /// <summary>The loop time at which the stream first waited.</summary>
    public long? FirstQueuedAt { get; set; }

    /// <summary>The number of the stream's last turn; 0 before the first.</summary>
    public long LastTurn { get; set; }

    public LinkedListNode<SendTicket> Node => field ??= new LinkedListNode<SendTicket>(this);

    public bool IsQueued => FirstQueuedAt is not null && Node.List is not null;

    /// <summary>False if the stream only takes its own turns, and neither overtakes another one nor is overtaken.</summary>
    public bool IsRanked => Sent < MaxRankedBytes && !IsInteractive;

    public void Begin(long id)
    {
        Id = id;
        Priority = Priority.Unspecified;
        Sent = LastTurn = 0;
        IsInteractive = false;
        FirstQueuedAt = null;
    }

    /// <summary>Compares two ranked streams (RFC 9218 section 10).</summary>
    public bool Precedes(SendTicket other)
    {
        if (Priority.Urgency != other.Priority.Urgency)
            return Priority.Urgency < other.Priority.Urgency;
        return !Priority.IsIncremental && (other.Priority.IsIncremental || Id < other.Id);
    }
}
