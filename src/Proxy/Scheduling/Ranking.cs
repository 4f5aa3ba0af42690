namespace HaActors.Proxy.Scheduling;

/// <summary>Finds the response that a client needs first among the waiting ones, regardless of how long the others have waited.</summary>
internal readonly struct Ranking(LinkedList<SendTicket> waiting)
{
    // A smaller image is probably a logo or an icon.
    private const int MinPhotoBytes = 2 * SendQueue.TurnSize;

    /// <param name="first">The first ranked stream in the queue.</param>
    public SendTicket FindMostUrgent(SendTicket first)
    {
        var best = first;
        foreach (var ticket in waiting)
        {
            if (ticket.IsRanked && ticket.Precedes(best))
                best = ticket;
        }

        // A single incremental response, such as a page's main photo, keeps its place among the equally urgent ones.
        return FindSingle(best.Priority with { IsIncremental = true }) is { } single && single.Id < best.Id ? single : best;
    }

    /// <summary>
    /// Returns the stream that gets an image's turn. Browsers mark all images as incremental, but a page is useful sooner with its first
    /// photo, then its deferred scripts, and then one photo after another.
    /// </summary>
    public SendTicket FindInPlaceOf(SendTicket image)
    {
        foreach (var ticket in waiting)
        {
            if (ticket is { IsRanked: true, IsImage: true } && ticket.Priority == image.Priority && ticket.Id < image.Id)
                image = ticket;
        }

        if ((image.FollowsPhoto || image.Sent >= SendTicket.MaxRankedBytes) && FindScript() is { } script)
            return script;
        if (image.Sent >= MinPhotoBytes)
            MarkImagesAfter(image);
        return image;
    }

    /// <summary>Returns the most urgent response with the priority of a blocking or deferred script.</summary>
    public SendTicket? FindScript()
    {
        SendTicket? script = null;
        foreach (var ticket in waiting)
        {
            if (ticket.IsRanked && IsNeededByPage(ticket) && (script is null || ticket.Precedes(script)))
                script = ticket;
        }

        return script;
    }

    private static bool IsNeededByPage(SendTicket ticket) =>
        !ticket.IsImage && (ticket.Priority.IsBlocking || ticket.Priority == Priority.Default);

    private void MarkImagesAfter(SendTicket photo)
    {
        foreach (var ticket in waiting)
            ticket.FollowsPhoto |= ticket.IsImage && ticket.Id > photo.Id;
    }

    private SendTicket? FindSingle(Priority priority)
    {
        SendTicket? found = null;
        foreach (var ticket in waiting)
        {
            if (!ticket.IsRanked || ticket.Priority != priority)
                continue;
            if (found is not null)
                return null;
            found = ticket;
        }

        return found;
    }
}
