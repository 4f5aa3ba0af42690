namespace HaActors.Net.Proxy.Core;

/// <summary>
/// Maps epoll tokens to the handlers of their sockets. A token contains its slot's generation, so an event that was fetched before its
/// socket was closed cannot reach the slot's next handler. Used by one thread.
/// </summary>
internal sealed class HandlerTable
{
    private readonly Stack<int> _free = new();
    private Slot[] _slots = new Slot[256];
    private int _count;

    public ulong Add(IEventHandler handler)
    {
        if (!_free.TryPop(out var index))
            index = _count++;
        if (index >= _slots.Length)
            Array.Resize(ref _slots, 2 * index);
        _slots[index].Handler = handler;
        return ((ulong)_slots[index].Generation << 32) | (uint)index;
    }

    public void Remove(ulong token)
    {
        if (Find(token) is null)
            return;
        ref var slot = ref _slots[(int)token];
        slot.Handler = null;
        slot.Generation++;
        _free.Push((int)token);
    }

    /// <summary>Returns null if the token has been removed.</summary>
    public IEventHandler? Find(ulong token)
    {
        ref var slot = ref _slots[(int)token];
        return slot.Generation == token >> 32 ? slot.Handler : null;
    }

    private struct Slot
    {
        public IEventHandler? Handler;
        public uint Generation;
    }
}
