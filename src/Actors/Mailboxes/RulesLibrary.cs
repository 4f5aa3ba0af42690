using HaActors.Actors.Messages;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>The rules that this node has, by digest. It serves them to peers in pages, and downloads one set at a time.</summary>
internal sealed class RulesLibrary
{
    // In Base64, a page stays below the 128,000 bytes of a cluster message.
    private const int PageLength = 64 * 1024;

    private readonly Dictionary<string, (MailboxRules Rules, byte[] Encoded)> _known = [];
    private readonly List<byte> _download = [];
    private string _wanted = "";

    /// <summary>Returns the digest.</summary>
    public string Add(MailboxRules rules)
    {
        var encoded = RulesCodec.Encode(rules);
        var digest = RulesCodec.Digest(encoded);
        _known.TryAdd(digest, (rules, encoded));
        return digest;
    }

    public MailboxRules? Find(string digest) => _known.GetValueOrDefault(digest).Rules;

    /// <summary>Forgets all others.</summary>
    public void Retain(params string?[] digests)
    {
        foreach (var digest in _known.Keys.Where(digest => !digests.Contains(digest)))
            _known.Remove(digest);
    }

    /// <summary>Returns the request for the next page. It may be repeated.</summary>
    public MailboxMessages.GetRules Request(string digest)
    {
        if (digest != _wanted)
            _download.Clear();
        _wanted = digest;
        return new MailboxMessages.GetRules(digest, _download.Count);
    }

    /// <summary>Returns null if this node lacks the rules.</summary>
    public MailboxMessages.RulesPage? ReadPage(MailboxMessages.GetRules request)
    {
        if (_known.GetValueOrDefault(request.Digest).Encoded is not { } encoded || request.Offset >= encoded.Length)
            return null;
        var bytes = encoded.AsMemory(request.Offset, Math.Min(PageLength, encoded.Length - request.Offset));
        return new MailboxMessages.RulesPage(request.Digest, request.Offset, encoded.Length, bytes);
    }

    /// <summary>Returns true if the page has advanced the download. Rules that are damaged are dropped, and requested again.</summary>
    public bool TryAddPage(MailboxMessages.RulesPage page)
    {
        if (page.Digest != _wanted || page.Offset != _download.Count || page.Bytes.IsEmpty || page.Length > RulesCodec.MaxLength)
            return false;
        _download.AddRange(page.Bytes.Span);
        if (_download.Count < page.Length)
            return true;

        byte[] encoded = [.. _download];
        _download.Clear();
        _download.TrimExcess();
        return RulesCodec.Digest(encoded) == _wanted && RulesCodec.Decode(encoded) is { } rules && _known.TryAdd(_wanted, (rules, encoded));
    }
}
