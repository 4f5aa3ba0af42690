using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>A <c>use-backend</c> whose name has variables. As in HAProxy, an unknown name selects the frontend's default backend.</summary>
public sealed record ComputedBackendAction(string Name) : RuleAction
{
    /// <summary>The only backends that it can select.</summary>
    public ImmutableArray<string> Candidates { get; init; } = [];

    /// <summary>The frontend's default backend; empty if it has none.</summary>
    public string Default { get; init; } = "";

    public override ActionTraits Traits => ActionTraits.SelectsBackend;

    public override IEnumerable<string> ListBackends() => Candidates;

    public override TextFormat ParseText() => TextFormat.Parse(Name);

    /// <summary>True if a name has the text before the first variable, and the text after the last.</summary>
    public bool MayYield(string backend) => backend.StartsWith(Name[..Name.IndexOf('%')], StringComparison.Ordinal)
        && backend.EndsWith(Name[(Name.LastIndexOf(']') + 1)..], StringComparison.Ordinal);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => new Compiled(
        ParseText(),
        new BackendNames(Candidates.Select(name => (name, environment.GetBackend(name)))),
        environment.GetBackend(Default),
        environment.ActionBuffer);

    private sealed class Compiled(TextFormat name, BackendNames backends, IRuleBackend fallback, byte[] buffer) : CompiledAction
    {
        private readonly TextFormat? _ofSentPath = name.WithSentPath();

        public override bool TryApply(MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor)
        {
            if (cursor.Backend is not null && changes.Disputes is null)
                return true;
            var selected = Find(name, message);
            if (FindForSentPath(message) is { } other && other != selected)
                changes.BeginDispute().AddBackend(other, matches: false, hasBackend: cursor.Backend is not null);
            cursor.Backend ??= selected;
            if (!cursor.IsDisputed)
                changes.Disputes?.Settle(selected);
            return true;
        }

        public override void Dispute(MessageChanges changes, scoped in MessageView message, bool matches, bool hasBackend)
        {
            changes.BeginDispute().AddBackend(Find(name, message), matches, hasBackend);
            if (FindForSentPath(message) is { } other)
                changes.BeginDispute().AddBackend(other, matches: false, hasBackend);
        }

        public override bool Admits(scoped in MessageView connection, ref IRuleBackend? backend)
        {
            backend ??= Find(name, connection);
            return true;
        }

        /// <summary>Returns null unless the name depends on a path that has two forms. See <see cref="Disputes"/>.</summary>
        private IRuleBackend? FindForSentPath(scoped in MessageView message) =>
            _ofSentPath is not null && message.Normalized.Differs ? Find(_ofSentPath, message) : null;

        private IRuleBackend Find(TextFormat format, scoped in MessageView message)
        {
            var text = new HeadWriter(buffer);
            format.Write(ref text, message, form: UriForm.Normalized);
            return text.Overflowed ? fallback : backends.Find(text.Written) ?? fallback;
        }
    }
}
