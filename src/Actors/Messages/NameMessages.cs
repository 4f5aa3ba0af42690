using System.Collections.Immutable;

namespace HaActors.Actors.Messages;

/// <summary>Commands for the listed names of sites.</summary>
public static class NameMessages
{
    /// <summary>Adds or removes valid names on all nodes. The reply is <see cref="AdminMessages.ChangeResult"/>.</summary>
    /// <param name="Reply">The text of the reply.</param>
    public sealed record ChangeNames(string Site, ImmutableArray<string> Names, bool IsRemoval, string Reply) : INameQuery;
}
