namespace HaActors.Bench.Placement;

/// <summary>Assigns addresses to nodes. Both are numbered from 0.</summary>
internal abstract class Contender
{
    public abstract string Name { get; }

    /// <summary>
    /// Returns the owners immediately after nodes fail, before any replanning, as decided by the protocol or the formula.
    /// </summary>
    /// <param name="present">Whether each node is present.</param>
    /// <param name="owners">The previous owner of each address.</param>
    public abstract int[] FailOver(bool[] present, int[] owners);

    /// <summary>Returns the owners after replanning.</summary>
    /// <param name="owners">The previous owner of each address; null if there are none yet.</param>
    public abstract int[] Rebalance(bool[] present, int addresses, int[]? owners);
}
