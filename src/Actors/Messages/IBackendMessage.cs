using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>A message from an actor that serves one backend.</summary>
public interface IBackendMessage : INodeMessage
{
    string Backend { get; }
}
