using System.Collections.Concurrent;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>
/// The paths between hosted nodes, by cluster port. It is static because Akka creates its transport and failure detectors from type names.
/// No two nodes of a test run have the same port.
/// </summary>
internal static class TestNetwork
{
    public static ConcurrentDictionary<int, bool> Isolated { get; } = [];

    public static ConcurrentDictionary<int, bool> Listening { get; } = [];

    public static bool IsCut(int port, int other) => Isolated.GetValueOrDefault(port) || Isolated.GetValueOrDefault(other);
}
