using HaActors.Proxy.Core;

namespace HaActors.Proxy.Scheduling;

/// <summary>The state of one stream in a <see cref="SendQueue"/>. Reused with its stream.</summary>
/// <param name="stream">The object that the queue's owner wakes for a turn.</param>
internal sealed class SendTicket(object stream)
{
    /// <summary>A response keeps its priority for this many bytes: enough for a script, but not for a download.</summary>
    public const int MaxRankedBytes = 1 << 20;

    // Enough for a photo that was published as the camera took it.
    private const int MaxRankedImageBytes = 4 << 20;

    private Priority? _requested;
    private ResponseTraits _response;
    private FairShare _share;

    public object Stream => stream;

    public long Id { get; private set; }

    /// <summary>Chromium omits the header if it would state the default, as for a deferred script.</summary>
    public Priority Priority
    {
        get => _requested ?? (_response.Use == ResponseUse.Script ? Priority.Default : Priority.Unspecified);
        set => _requested = value;
    }

    public ref readonly ResponseTraits Response => ref _response;

    public ref FairShare Share => ref _share;

    public bool IsImage => _response.Use == ResponseUse.Image;

    /// <summary>True for an image that has waited for an earlier photo, and so is not the first one of its page.</summary>
    public bool FollowsPhoto { get; set; }

    /// <summary>The body bytes sent so far.</summary>
    public long Sent { get; set; }

    /// <summary>See <see cref="IStreamChannel.MarkInteractive"/>.</summary>
    public bool IsInteractive { get; set; }

    /// <summary>The connection whose timeout must not expire while other streams use the link; null for none.</summary>
    public Connection? Client { get; set; }

    /// <summary>The loop time at which the stream first waited.</summary>
    public long? FirstQueuedAt { get; set; }

    /// <summary>The loop time at which the stream was last queued.</summary>
    public long QueuedAt { get; set; }

    public LinkedListNode<SendTicket> Node => field ??= new LinkedListNode<SendTicket>(this);

    public bool IsQueued => FirstQueuedAt is not null && Node.List is not null;

    /// <summary>False if the stream only takes its own turns, and neither overtakes another one nor is overtaken.</summary>
    public bool IsRanked => Sent < (IsImage ? MaxRankedImageBytes : MaxRankedBytes) && !IsInteractive;

    public void Begin(long id)
    {
        Id = id;
        _requested = null;
        _response = default;
        _share = default;
        Sent = 0;
        IsInteractive = FollowsPhoto = false;
        FirstQueuedAt = null;
    }

    public void Describe(in ResponseTraits response) => _response = response;

    /// <summary>Forgets a request that has ended while its stream still holds data.</summary>
    public void Detach()
    {
        Client = null;
        _response = _response with { ReadAhead = null };
    }

    /// <summary>True if a turn for the other stream delays this one, rather than being one of the turns that equals take.</summary>
    public bool IsOvertakenBy(SendTicket other) =>
        IsRanked && other != this && (Priority != other.Priority || other.Precedes(this) || (IsImage && other.IsImage));

    /// <summary>Compares two ranked streams (RFC 9218 section 10).</summary>
    public bool Precedes(SendTicket other)
    {
        if (Priority.Urgency != other.Priority.Urgency)
            return Priority.Urgency < other.Priority.Urgency;
        return !Priority.IsIncremental && (other.Priority.IsIncremental || Id < other.Id);
    }
}
