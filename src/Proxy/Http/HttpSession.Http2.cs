using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Http;

// The phases Streams and Departed, in which the session only carries the streams of an HTTP/2 client.
internal partial class HttpSession
{
    /// <summary>Switches to HTTP/2 if the client's first line or ALPN selects it.</summary>
    private bool TryStartHttp2(int available)
    {
        var received = Loop.Memory.Input[..available];
        var isSelected = received.StartsWith("PRI * HTTP/2.0\r\n"u8) || Client.NegotiatedProtocol.SequenceEqual("h2"u8);
        if (!isSelected || !Client.Protocol.IsPersistent)
            return false;
        _phase = Phase.Streams;
        _deadline = long.MinValue;
        _transaction.Request.Unread.Clear();
        (_streams = Loop.Http2Clients.Rent()).Begin(this, received);
        return true;
    }

    /// <summary>Reads frames. Each request in them becomes a separate session.</summary>
    private bool ProcessHttp2()
    {
        switch (_streams!.Read())
        {
            case FrameReadResult.Waiting when _streams.IsDrained:
                return EndHttp2(SessionOutcome.ClientClosed);
            case FrameReadResult.Yielded:
                ScheduleResume();
                break;
            case FrameReadResult.Ended:
                OnHttp2Closed(SessionOutcome.ClientClosed);
                break;
            case FrameReadResult.Broken:
                OnHttp2Closed(SessionOutcome.ClientReset);
                break;
            case FrameReadResult.Failed:
                return EndHttp2(SessionOutcome.BadRequest);
        }

        return false;
    }

    public override void KeepStreamsUntil(long deadline)
    {
        if (_phase == Phase.Streams)
            _deadline = deadline;
    }

    private void OnHttp2Closed(SessionOutcome outcome)
    {
        _outcome = outcome;
        if (_streams!.StreamCount > 0 && Loop.Now < _deadline)
            _phase = Phase.Departed;
        else
            End(outcome, abort: outcome == SessionOutcome.ClientReset);
    }

    /// <summary>Sends GOAWAY and lingers. Closing immediately could send an RST that overtakes the frame.</summary>
    private bool EndHttp2(SessionOutcome outcome)
    {
        _streams!.End();
        return StartLingering(outcome);
    }
}
