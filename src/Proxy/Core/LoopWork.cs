using HaActors.Net.Native;

namespace HaActors.Proxy.Core;

/// <summary>The part of a loop's work that an exception ends, usually one session.</summary>
internal interface IFaultScope
{
    /// <summary>Ends the work and releases what it holds. The exception may have interrupted it anywhere.</summary>
    void OnFault();
}

/// <summary>Receives the events of a socket, or of a stream in place of a socket.</summary>
internal interface IEventHandler : IFaultScope
{
    void OnEvent(EpollEvents events);
}

/// <summary>
/// An <see cref="IEventHandler"/> as the loop calls it. Clients and servers alternate in the loop, and at such a call site an interface
/// call costs about 1% of a request more than a delegate. Creating a target allocates, so each handler does it once.
/// </summary>
internal readonly record struct EventTarget(IEventHandler Handler, Action<EpollEvents> OnEvent)
{
    public EventTarget(IEventHandler handler)
        : this(handler, handler.OnEvent)
    {
    }
}

/// <summary>Work that yields to other sessions and continues later.</summary>
internal interface IResumable : IFaultScope
{
    /// <summary>Continues after the other sessions have had their turn.</summary>
    void Resume();
}

/// <summary>Output that is collected during a loop iteration and sent at its end.</summary>
internal interface IBatchedOutput : IFaultScope
{
    /// <summary>True if more output may follow soon, so that the flush may wait for another iteration.</summary>
    bool ExpectsMore { get; }

    void Flush();
}
