namespace HaActors.Actors.Model;

/// <summary>
/// The latest change of a site's listed name, by a command or in a file. Its JSON form is sent to peers and stored, so the property names
/// must not change.
/// </summary>
/// <param name="Site">The name that the site had then.</param>
/// <param name="Source"><see cref="Command"/>, or the node and the file.</param>
/// <param name="Stamp">When it was written, in Unix milliseconds. The later entry wins.</param>
/// <param name="Since">When the name was added, which adding it again does not change. The earlier of two sites serves it.</param>
public sealed record ListedName(string Name, string Site, bool IsRemoved, string Source, long Stamp, long Since)
{
    public const string Command = "command";
}
