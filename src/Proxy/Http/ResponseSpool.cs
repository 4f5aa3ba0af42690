using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>Holds the part of a response that its client is not ready for. Reused for a session's successive responses.</summary>
internal sealed class ResponseSpool(HttpSession session, Pump body)
{
    private BodyBuffer? _buffer;

    /// <summary>See <see cref="Core.ResponseTraits.ReadAhead"/>.</summary>
    public Action<int> ReadAhead => field ??= HoldInMemory;

    /// <summary>Applies <c>buffer-responses</c>. Call it before any of the body is consumed.</summary>
    public void HoldAll() => Attach(BodyFile.ChunkSize, BodyFile.MaxOptionalLength);

    public void Clear() => _buffer?.Clear();

    private void HoldInMemory(int bytes)
    {
        if (body.IsDone || body.IsAllRead || body.Buffer is { FileCapacity: > 0 })
            return;
        Attach(bytes, fileCapacity: 0);
        session.ScheduleResume();
    }

    private void Attach(int capacity, long fileCapacity)
    {
        _buffer ??= new BodyBuffer(session.Client.Loop) { Use = SpoolUse.Response, Resume = session.ScheduleResume };
        _buffer.Capacity = capacity;
        _buffer.FileCapacity = fileCapacity;
        body.ReadAheadInto(_buffer);
    }
}
