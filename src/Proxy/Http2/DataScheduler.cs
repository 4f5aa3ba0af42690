using HaActors.Proxy.Core;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http2;

/// <summary>
/// Decides which stream of a connection may write DATA. While none waits, any may. Otherwise the streams are woken in the order of the
/// <see cref="SendQueue"/>, whenever the window, the buffer and the socket have room. Used only on the loop's thread.
/// </summary>
internal sealed class DataScheduler(EventLoop loop, Http2Sender sender) : IResumable
{
    private const int TurnsBeforeYield = 16;

    private UnsentLimit _unsent;
    private SendTicket? _current;       // the stream whose turn it is
    private long _turnEnd;              // in that stream's bytes
    private bool _isYielded;

    public SendQueue Queue { get; } = new();

    /// <summary>True to keep little in the socket, and to let short messages pass. Otherwise a turn lasts until it is full.</summary>
    public bool LimitsUnsent { get; set; }

    private int TurnSize => LimitsUnsent ? Math.Max(SendQueue.TurnSize, _unsent.Value) : int.MaxValue;

    public void Begin()
    {
        _unsent = default;
        LimitsUnsent = false;
        Queue.Begin();
    }

    /// <summary>Returns true if the stream may write a frame now. May flush the earlier frames.</summary>
    /// <param name="length">All the bytes that the stream has to write.</param>
    public bool TryAdmit(SendTicket ticket, int length)
    {
        var hasTurn = Queue.Count == 0 || (ticket == _current && ticket.Sent < _turnEnd);
        return (hasTurn && TryMakeRoomInSocket()) || (LimitsUnsent && Queue.TryBypass(ticket, length));
    }

    public void OnData(SendTicket ticket, int count)
    {
        ticket.Sent += count;
        if (Queue.Count > 0)
            Queue.OnProgress(count, loop.Now);
        if (LimitsUnsent)
            _unsent.Add(sender.Socket, count);
    }

    /// <summary>Wakes waiting streams while there is room for their data.</summary>
    public void Run()
    {
        for (var turn = 0; Queue.Count > 0 && !_isYielded && sender.TryMakeRoomForData() && TryMakeRoomInSocket(); turn++)
        {
            if (turn == TurnsBeforeYield)
            {
                _isYielded = true;
                loop.ScheduleResume(this);
                return;
            }

            _current = Queue.Dequeue(loop.Now, loop.Memory.Budget.Pressure != MemoryPressure.None)!;
            _turnEnd = _current.Sent + TurnSize;
            ((Http2Stream)_current.Stream).Wake();
            _current = null;
        }
    }

    public void Resume()
    {
        _isYielded = false;
        Run();
    }

    public void OnFault() => sender.OnFault();

    private bool TryMakeRoomInSocket() => !_unsent.IsBatchFull || (sender.TrySendAll() && _unsent.TryBeginBatch(sender.Socket));
}
