using HaActors.PbmProtocol;

namespace Petabridge.Cmd;

/// <summary>A request of a client.</summary>
public sealed class Command
{
    internal Command(RunCommand request)
    {
        Name = request.Command;
        Arguments = [.. CommandSyntax.Switches(request).Select(given => given.ToTuple())];
    }

    /// <summary>Switches with their values, in the order written.</summary>
    public IReadOnlyList<Tuple<string, string>> Arguments { get; }

    internal string Name { get; }
}
