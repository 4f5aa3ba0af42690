using HaActors.Actors.Messages;

namespace HaActors.Actors.Traffic;

/// <summary>What one peer is to be told of bans. Nothing is forgotten before the peer has said that it took it: a connection may break without anybody noticing.</summary>
public sealed class BanMail(IEnumerable<ClusterMessages.Bans> first)
{
    /// <summary>Messages under way at a time.</summary>
    public const int Most = 16;

    /// <summary>Looks without an answer before they are sent again.</summary>
    public const int LooksBeforeRepeat = 4;

    private readonly Queue<ClusterMessages.Bans> _waiting = new(first);
    private readonly SortedDictionary<long, ClusterMessages.Bans> _sent = [];
    private int _looks;

    /// <summary>Whether the peer has taken everything.</summary>
    public bool IsEmpty => _waiting.Count == 0 && _sent.Count == 0;

    public void Add(ClusterMessages.Bans message) => _waiting.Enqueue(message);

    /// <summary>What to send now.</summary>
    /// <param name="number">Of the last message to anybody; the next ones count on.</param>
    public IReadOnlyCollection<ClusterMessages.Bans> Next(ref long number)
    {
        if (_sent.Count > 0)
            return ++_looks % LooksBeforeRepeat == 0 ? _sent.Values : [];

        _looks = 0;
        while (_sent.Count < Most && _waiting.TryDequeue(out var message))
            _sent[++number] = message with { Number = number };

        return _sent.Values;
    }

    /// <summary>The peer has it.</summary>
    public void Taken(long number) => _sent.Remove(number);
}
