using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Scripts;

/// <summary>
/// What one run of a script has asked for. Nothing takes effect during the run, so an error leaves no partial changes, and the runs for
/// other spellings of the path see the same request. Reused by one loop.
/// </summary>
/// <param name="capacity">The bytes of all names and values.</param>
internal sealed class ScriptDecision(int capacity)
{
    private const int MaxSteps = 256;

    private readonly byte[] _bytes = new byte[capacity];
    private readonly List<Step> _steps = [];
    private int _length;

    public ReadOnlySpan<Step> Steps => CollectionsMarshal.AsSpan(_steps);

    /// <summary>The step that has ended the script, if it has a <see cref="Status"/>.</summary>
    public Step Response => _steps.FindLast(static step => !step.IsDispute);

    /// <summary>That of the script's own response; 0 for none.</summary>
    public int Status { get; set; }

    /// <summary>True after <c>ha.deny</c>, a status of 400 or more, or an error.</summary>
    public bool Refuses { get; set; }

    public string? Error { get; private set; }

    public bool IsOutOfTime { get; private set; }

    public bool HasReadPath { get; set; }

    /// <summary>True if a run that may not count has called <c>ha.count</c> for a new key.</summary>
    public bool WouldCount { get; set; }

    /// <summary>The most values that a variable which it has read has for the readings of the path.</summary>
    public int Variants { get; set; }

    /// <summary>How many random values the run has drawn.</summary>
    public int Draws { get; set; }

    public ReadOnlySpan<byte> this[Range range] => _bytes.AsSpan(range);

    public void Clear()
    {
        _steps.Clear();
        _length = Status = Variants = Draws = 0;
        Refuses = IsOutOfTime = HasReadPath = WouldCount = false;
        Error = null;
    }

    /// <summary>Discards all steps but the log lines.</summary>
    public void Fail(string error, bool isOutOfTime = false)
    {
        _steps.RemoveAll(static step => step.Function != ScriptFunction.Log);
        Error = error;
        IsOutOfTime = isOutOfTime;
        Refuses = true;
    }

    /// <exception cref="LuaException">There is no room.</exception>
    public void Add(ScriptFunction function, scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value)
    {
        if (!TryAdd(function, name, value, isDispute: false))
            throw new LuaException("the script's changes are too many or too large");
    }

    /// <summary>Returns the value of the last step with this function and name.</summary>
    public bool TryFind(ScriptFunction function, scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        for (var i = _steps.Count - 1; i >= 0; i--)
        {
            var step = _steps[i];
            value = this[step.Value];
            if (step.Function == function && !step.IsDispute && Ascii.EqualsIgnoreCase(this[step.Name], name))
                return true;
        }

        value = default;
        return false;
    }

    /// <summary>True if another run has set other variables or selected another backend. A later guard may depend on either.</summary>
    public bool IsDisputedBy(ScriptDecision other) => HasInputMissingIn(other) || other.HasInputMissingIn(this);

    /// <summary>Adds the variables and the backend that differ in the run for another reading. Returns false if there is no room.</summary>
    /// <param name="other">Null if the script does not run for that reading.</param>
    /// <param name="earlier">The variables before the script.</param>
    public bool TryAddDisputes(ScriptDecision? other, FieldLines earlier)
    {
        var fits = true;
        foreach (var step in other is null ? default : other.Steps)
        {
            if (other!.IsInputMissingIn(this, step))
                fits &= TryAdd(step.Function, other[step.Name], other[step.Value], isDispute: true);
        }

        for (int i = 0, count = _steps.Count; i < count; i++)
        {
            var step = _steps[i];
            if (!step.IsGuardInput || other?.TryFind(step.Function, this[step.Name], out _) == true)
                continue;
            var at = 0;
            earlier.TryGetNext(this[step.Name], ref at, out var value);
            fits &= TryAdd(step.Function, this[step.Name], value, isDispute: true);
        }

        return fits;
    }

    /// <summary>Returns a line for each step, in the form that examples expect.</summary>
    public List<string> Describe()
    {
        List<string> lines = [];
        foreach (var step in _steps.Where(each => !each.IsDispute))
        {
            var hasStatus = step.Function is ScriptFunction.Respond or ScriptFunction.Redirect or ScriptFunction.Deny && Status > 0;
            var name = step.Function == ScriptFunction.Respond ? "" : Encoding.UTF8.GetString(this[step.Name]);
            string[] words =
                [ScriptSettings.NameOf(step.Function), hasStatus ? $"{Status}" : name, Encoding.UTF8.GetString(this[step.Value])];
            lines.Add(PrintableText.From(string.Join(' ', words.Where(word => word.Length > 0)).TrimEnd()));
        }

        if (Error is not null)
            lines.Add($"error {PrintableText.From(Error)}");
        return lines;
    }

    private bool HasInputMissingIn(ScriptDecision other)
    {
        foreach (var step in Steps)
        {
            if (IsInputMissingIn(other, step))
                return true;
        }

        return false;
    }

    private bool IsInputMissingIn(ScriptDecision other, Step step) => step.IsGuardInput
        && TryFind(step.Function, this[step.Name], out var last) && last.SequenceEqual(this[step.Value])
        && !(other.TryFind(step.Function, this[step.Name], out var value) && value.SequenceEqual(last));

    private bool TryAdd(ScriptFunction function, scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value, bool isDispute)
    {
        var writer = new HeadWriter(_bytes.AsSpan(_length));
        writer.Add(name);
        writer.Add(value);
        if (writer.Overflowed || _steps.Count == MaxSteps)
            return false;
        var middle = _length + name.Length;
        _steps.Add(new Step(function, _length..middle, middle..(middle + value.Length), isDispute));
        _length += writer.Length;
        return true;
    }

    /// <summary>One change that the script has asked for. The ranges refer to the decision's buffer.</summary>
    /// <param name="IsDispute">True for the value that another reading of the path has; an empty one stands for none.</param>
    public readonly record struct Step(ScriptFunction Function, Range Name, Range Value, bool IsDispute)
    {
        public bool IsGuardInput => !IsDispute && Function is ScriptFunction.SetVar or ScriptFunction.UseBackend;
    }
}
