using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>What an actor says that works for one backend.</summary>
public interface IBackendMessage : INodeMessage
{
    string Backend { get; }
}

/// <summary>The steps of a reload that changes some backends and nothing else, between the guardian and the children that outlive it.</summary>
public static class ReloadMessages
{
    /// <summary>Ends the actors of these backends; answered by <see cref="BackendsEnded"/>.</summary>
    public sealed record EndBackends(ImmutableHashSet<string> Backends) : INodeMessage;

    /// <summary>Nothing more will come from those actors.</summary>
    public sealed record BackendsEnded : INodeMessage
    {
        public static readonly BackendsEnded Instance = new();
    }

    /// <summary>Other settings are in force.</summary>
    /// <param name="Changed">The backends that differ, those that are new or gone included.</param>
    public sealed record BackendsReplaced(ServiceSettings Next, ImmutableHashSet<string> Changed) : INodeMessage
    {
        /// <summary>The backends whose actors begin now.</summary>
        public IEnumerable<BackendSettings> Fresh => Next.Backends.Where(backend => Changed.Contains(backend.Name));
    }
}
