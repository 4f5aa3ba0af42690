using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Intent;

/// <summary>Local messages of the <c>IntentActor</c>.</summary>
internal static class IntentMessages
{
    /// <summary>Sets values on all nodes. <see cref="Written"/> is published when that is done.</summary>
    /// <param name="ChangesTraffic">Whether to await the workers too.</param>
    public sealed record Write(long Id, ImmutableArray<IntentValue> Values, bool ChangesTraffic = false) : INodeMessage;

    /// <summary>
    /// Confirms that the values have been applied, saved on this node and confirmed by the reachable nodes. The warning describes any of
    /// these steps that did not succeed.
    /// </summary>
    /// <param name="Warning">Empty, or sentences for the operator.</param>
    public sealed record Written(long Id, string Warning) : INodeMessage
    {
        /// <summary>The members that did not confirm in time.</summary>
        public ImmutableArray<string> Unconfirmed { get; init; } = [];
    }

    /// <summary>Merges entries that the node itself has decided on, on all nodes. There is no reply.</summary>
    public sealed record CleanUp(ImmutableArray<IntentEntry> Entries) : INodeMessage;
}

/// <summary>A new value for a key. An empty value removes the setting.</summary>
/// <param name="MinStamp">
/// A lower bound for the entry's timestamp. "node forget" uses it so that its entry is later than the node's recorded failure.
/// </param>
internal sealed record IntentValue(IntentKey Key, string Value, long MinStamp = 0);
