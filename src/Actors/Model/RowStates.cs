using System.Text.Json.Serialization;

namespace HaActors.Actors.Model;

/// <summary>The status of a node: the names of Akka's member status, and two for a member that does not report.</summary>
[JsonConverter(typeof(WordConverter<NodeStatus>))]
public enum NodeStatus
{
    Joining,
    WeaklyUp,
    Up,
    Leaving,
    Exiting,
    Down,
    Removed,
    PreparingForShutdown,
    ReadyForShutdown,
    Unreachable,
    Silent,
}

/// <summary>What a row of traffic counts.</summary>
[JsonConverter(typeof(WordConverter<TrafficType>))]
public enum TrafficType
{
    Frontend,
    Backend,
    Server,
}

/// <summary>Whether a frontend listens on a node.</summary>
[JsonConverter(typeof(WordConverter<FrontendState>))]
public enum FrontendState
{
    /// <summary>The row is no frontend's, or its node has left.</summary>
    None,
    Open,
    Closed,
}
