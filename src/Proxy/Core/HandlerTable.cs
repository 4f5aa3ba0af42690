namespace HaActors.Proxy.Core;

/// <summary>
/// Maps epoll tokens to the handlers of their sockets. A token contains its slot's generation, so an event that was fetched before its
/// socket was closed cannot reach the slot's next handler. Used by one thread.
/// </summary>
internal sealed class HandlerTable
{
    private readonly Stack<int> _free = new();
    private Slot[] _slots = new Slot[256];
    private int _count;

    public ulong Add(EventTarget target)
    {
        if (!_free.TryPop(out var index))
            index = _count++;
        if (index >= _slots.Length)
            Array.Resize(ref _slots, 2 * index);
        _slots[index].Target = target;
        return ((ulong)_slots[index].Generation << 32) | (uint)index;
    }

    public void Remove(ulong token)
    {
        if (!TryFind(token, out _))
            return;
        ref var slot = ref _slots[(int)token];
        slot.Target = default;
        slot.Generation++;
        _free.Push((int)token);
    }

    /// <summary>Returns false if the token has been removed.</summary>
    public bool TryFind(ulong token, out EventTarget target)
    {
        ref var slot = ref _slots[(int)token];
        target = slot.Target;
        return slot.Generation == token >> 32 && target.Handler is not null;
    }

    private struct Slot
    {
        public EventTarget Target;
        public uint Generation;
    }
}
