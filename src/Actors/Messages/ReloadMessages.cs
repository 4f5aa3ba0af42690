using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>A message from an actor that serves one backend.</summary>
public interface IBackendMessage : INodeMessage
{
    string Backend { get; }
}

/// <summary>
/// The messages for a reload that changes only backends. The guardian exchanges them with those of its children that keep running during
/// such a reload.
/// </summary>
public static class ReloadMessages
{
    /// <summary>Stops the actors of these backends. The reply is <see cref="BackendsStopped"/>.</summary>
    public sealed record StopBackends(ImmutableHashSet<string> Backends) : INodeMessage;

    /// <summary>Confirms that the actors of the changed backends have stopped and will send no more messages.</summary>
    public sealed record BackendsStopped : INodeMessage
    {
        public static readonly BackendsStopped Instance = new();
    }

    /// <summary>New settings are active.</summary>
    /// <param name="Changed">The backends that differ, including added and removed ones.</param>
    public sealed record BackendsReplaced(ServiceSettings Next, ImmutableHashSet<string> Changed) : INodeMessage
    {
        /// <summary>The backends whose actors start now.</summary>
        public IEnumerable<BackendSettings> BackendsToStart => Next.Backends.Where(backend => Changed.Contains(backend.Name));
    }
}
