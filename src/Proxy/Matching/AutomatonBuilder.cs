namespace HaActors.Proxy.Matching;

/// <summary>
/// Turns the steps of an expression into an <see cref="Automaton"/>, by subset construction. A state is written as a string: the kind of
/// the previous character, and then the numbers of the steps at which matches continue.
/// </summary>
internal sealed class AutomatonBuilder
{
    // Limits a table to 128 kB, a third of what .NET's engine needs for the simplest expression.
    private const int MaxCells = ushort.MaxValue;

    // More states are a sign of exponential growth, which is not worth following up to the other limit.
    private const int MaxStatesPerStep = 16;

    private readonly PatternStep[] _steps;
    private readonly CharacterClasses _classes;
    private readonly CharacterSet? _wordCharacters;
    private readonly List<string> _states = [];
    private readonly Dictionary<string, int> _rows = [];
    private readonly Stack<int> _pending = [];
    private readonly bool[] _reached;
    private readonly char[] _nextState;
    private readonly int[] _exits;

    private AutomatonBuilder(PatternStep[] steps, CharacterClasses classes)
    {
        _steps = steps;
        _classes = classes;
        _wordCharacters = Array.Find(steps, step => step.Kind is PatternStepKind.Boundary or PatternStepKind.NoBoundary).Set;
        _reached = new bool[steps.Length];
        _nextState = new char[steps.Length + 1];
        _exits = FindExits(steps);
    }

    /// <summary>What is on one side of a position.</summary>
    private enum Neighbour
    {
        Other,
        Word,
        Nothing,
        LastLineFeed,
    }

    private int Width => _classes.Examples.Length + Automaton.ExtraColumns;

    /// <summary>Returns null if the table would be too large, as for <c>a.{30}b</c>.</summary>
    public static Automaton? TryBuild(PatternStep[] steps) =>
        CharacterClasses.TryCreate([.. steps.Select(step => step.Set).OfType<CharacterSet>().Distinct()]) is { } classes
            ? new AutomatonBuilder(steps, classes).TryBuild()
            : null;

    /// <summary>
    /// Returns the step that follows each one. For all characters of a gap such as <c>.{0,40}</c>, it is the step after the gap.
    /// </summary>
    private static int[] FindExits(PatternStep[] steps)
    {
        var exits = new int[steps.Length];
        for (var i = steps.Length - 1; i >= 0; i--)
        {
            var continuesGap = steps.AsSpan(i + 1) is [{ Kind: PatternStepKind.Fork } fork, { Kind: PatternStepKind.Consume } next, ..]
                && next.Set == steps[i].Set
                && Math.Min(fork.First, fork.Second) == 1
                && i + 1 + Math.Max(fork.First, fork.Second) == exits[i + 2];
            exits[i] = continuesGap ? exits[i + 2] : i + 1;
        }

        return exits;
    }

    private Automaton? TryBuild()
    {
        // In the order of the automaton's first rows.
        AddState([]);
        AddState([(char)Neighbour.Other]);
        AddState([(char)Neighbour.Word]);
        AddState([(char)Neighbour.Nothing]);
        List<ushort> table = [.. new ushort[Width]];
        for (var row = Automaton.IdleRow; row < _states.Count; row++)
        {
            AddRow(table, _states[row]);
            if (_states.Count * Width > MaxCells || _states.Count > MaxStatesPerStep * _steps.Length)
                return null;
        }

        return new Automaton(_classes, [.. table]);
    }

    private void AddRow(List<ushort> table, string state)
    {
        var beforeOther = FindConsumers(state, Neighbour.Other);
        var beforeWord = _wordCharacters is null ? null : FindConsumers(state, Neighbour.Word);
        foreach (var character in _classes.Examples)
            table.Add(Advance(IsWord(character) ? beforeWord : beforeOther, character));
        table.Add(Advance(FindConsumers(state, Neighbour.LastLineFeed), '\n'));
        table.Add((ushort)(FindConsumers(state, Neighbour.Nothing) is null ? Automaton.MatchedRow : Automaton.IdleRow * Width));
    }

    private bool IsWord(int character) => _wordCharacters?.Contains(character) == true;

    private ushort Advance(List<int>? consumers, int character)
    {
        if (consumers is null)
            return Automaton.MatchedRow;
        var length = 0;
        _nextState[length++] = (char)(IsWord(character) ? Neighbour.Word : Neighbour.Other);
        var previousExit = 0;
        foreach (var step in consumers)
        {
            // The earliest step in a gap accepts all that the later ones do. Keeping them too would multiply the states.
            if (_exits[step] != previousExit && _steps[step].Set!.Contains(character))
                _nextState[length++] = (char)(step + 1);
            previousExit = _exits[step];
        }

        return (ushort)(AddState(_nextState.AsSpan(0, length)) * Width);
    }

    private int AddState(ReadOnlySpan<char> state)
    {
        if (_rows.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(state, out var row))
            return row;
        _states.Add(new string(state));
        return _rows[_states[^1]] = _states.Count - 1;
    }

    /// <summary>Returns the steps that can consume the next character, in ascending order; null if a match ends here.</summary>
    private List<int>? FindConsumers(string state, Neighbour next)
    {
        Array.Clear(_reached);
        // A match may begin at any position.
        Reach(0);
        foreach (var step in state.AsSpan(1))
            Reach(step);
        List<int> consumers = [];
        while (_pending.TryPop(out var number))
        {
            var step = _steps[number];
            if (step.Kind == PatternStepKind.Consume)
            {
                consumers.Add(number);
            }
            else if (step.Kind == PatternStepKind.Fork)
            {
                Reach(number + step.First);
                Reach(number + step.Second);
            }
            else if (Passes(step.Kind, (Neighbour)state[0], next))
            {
                Reach(number + 1);
            }
        }

        consumers.Sort();
        return _reached[^1] ? null : consumers;
    }

    private void Reach(int step)
    {
        if (!_reached[step])
            _pending.Push(step);
        _reached[step] = true;
    }

    private static bool Passes(PatternStepKind kind, Neighbour previous, Neighbour next) => kind switch
    {
        PatternStepKind.Begin => previous == Neighbour.Nothing,
        PatternStepKind.End => next == Neighbour.Nothing,
        PatternStepKind.LastLineEnd => next is Neighbour.Nothing or Neighbour.LastLineFeed,
        PatternStepKind.Boundary => (previous == Neighbour.Word) != (next == Neighbour.Word),
        PatternStepKind.NoBoundary => (previous == Neighbour.Word) == (next == Neighbour.Word),
        _ => kind == PatternStepKind.SavePosition,
    };
}
