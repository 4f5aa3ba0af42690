using System.Security.Cryptography;
using System.Text;

namespace HaActors.Bench.Placement;

/// <summary>
/// Each node sorts the nodes by sha256(node#address), and the first one announces the address. This is the election of MetalLB's layer 2
/// mode (speaker/layer2_controller.go) and of PureLB.
/// </summary>
internal sealed class Sha256Contender : Contender
{
    private readonly Dictionary<(int Address, int Nodes), int[]> _orders = [];

    public override string Name => "sha256";

    public override int[] FailOver(bool[] present, int[] owners) => Rebalance(present, owners.Length, owners);

    public override int[] Rebalance(bool[] present, int addresses, int[]? owners) =>
        [.. Enumerable.Range(0, addresses).Select(address => RankNodes(address, present.Length).First(node => present[node]))];

    private int[] RankNodes(int address, int nodes)
    {
        if (!_orders.TryGetValue((address, nodes), out var order))
        {
            var text = $"10.{address / 65536}.{address / 256 % 256}.{address % 256}";
            order = [.. Enumerable.Range(0, nodes).OrderBy(
                node => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"node{node + 1}#{text}"))), StringComparer.Ordinal)];
            _orders[(address, nodes)] = order;
        }

        return order;
    }
}

/// <summary>
/// A hand-written CARP or keepalived ring: address i belongs to node i modulo the node count, and the other nodes follow in ring order with
/// increasing advskew.
/// </summary>
internal sealed class RingContender : Contender
{
    public override string Name => "CARP ring";

    public override int[] FailOver(bool[] present, int[] owners) => Rebalance(present, owners.Length, owners);

    public override int[] Rebalance(bool[] present, int addresses, int[]? owners) =>
        [.. Enumerable.Range(0, addresses).Select(
            address => Enumerable.Range(0, present.Length).Select(step => (address + step) % present.Length).First(node => present[node]))];
}
