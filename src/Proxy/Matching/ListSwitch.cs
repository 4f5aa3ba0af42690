namespace HaActors.Proxy.Matching;

/// <summary>
/// One change of lists and maps, which each loop sees at once. Several conditions may read one map, so a request that saw the old content
/// in one and the new content in the next would match neither. Therefore all slots first get their next value beside the current one. Then
/// each loop passes the switch between two events, and from then on reads the next values. Finally the slots forget the old ones.
/// </summary>
internal sealed class ListSwitch
{
    [ThreadStatic]
    private static ListSwitch? _passed;

    private readonly List<Action<bool>> _endings = [];

    /// <summary>True if the calling thread reads the next values.</summary>
    public bool IsPassed => _passed == this;

    /// <summary>Call it on each loop's thread.</summary>
    public void Pass() => _passed = this;

    /// <param name="isWhole">True to keep the next values; false to keep the old ones, before any loop has passed it.</param>
    public void End(bool isWhole)
    {
        _endings.ForEach(end => end(isWhole));
        _endings.Clear();
    }

    /// <summary>A value that one thread changes through switches, and that loops read without locks.</summary>
    internal class Slot<T>
        where T : class
    {
        private volatile State _state = new(Next: null);

        /// <summary>The value for the calling thread; null while the lists are unchanged.</summary>
        public T? Value
        {
            get
            {
                var state = _state;
                return state.Switch is null || state.Switch.IsPassed ? state.Next : state.Old;
            }
        }

        /// <summary>The value after the pending switch, if there is one.</summary>
        public T? Next => _state.Next;

        public void Set(T? next, ListSwitch at)
        {
            var old = Value;
            _state = new State(next, old, at);
            at._endings.Add(isWhole => _state = new State(isWhole ? next : old));
        }

        private sealed record State(T? Next, T? Old = null, ListSwitch? Switch = null);
    }
}
