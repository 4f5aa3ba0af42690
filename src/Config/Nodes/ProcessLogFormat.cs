namespace HaActors.Config.Nodes;

/// <summary>The values of <c>ha.log.format</c>.</summary>
public enum ProcessLogFormat
{
    Text,
    Json,
}
