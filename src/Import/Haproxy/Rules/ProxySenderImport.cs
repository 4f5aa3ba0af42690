using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Collects the <c>tcp-request connection</c> rules of a bind with <c>accept-proxy</c>. In HAProxy they see the real peer, whereas a node's
/// rules see the addresses in the PROXY header. Only <c>accept-proxy-from</c> tests the peer.
/// </summary>
internal sealed class ProxySenderImport
{
    private const string Reason = "with accept-proxy, HAProxy applies this rule to the peer that sends the header. A node can only list "
        + "the admitted peers. To apply the rule to the visitor's address, write tcp-request session";

    private Formula _refused = Formula.False;

    /// <summary>The first rule that refuses peers; null if there is none.</summary>
    public Statement? FirstGuard { get; private set; }

    /// <summary>The condition of the guards, for which <see cref="TryList"/> has found no list.</summary>
    public Formula.Unknown Unsupported => new($"{FirstGuard}", IdentifiesClient: true) { Reason = Reason };

    /// <summary>Reports a rule that refuses nobody, such as <c>track-sc0 src</c>, if it reads the connection.</summary>
    public static void ReportOther(Statement line, Formula when, ImportWarnings warnings)
    {
        if (when.Acls.Any() || line.Words.Any(word => word.Split('[', ',', ']', '_').Any(part => part is "src" or "dst")))
            warnings.AddLoss(line, $"{Reason}.");
    }

    public void AddGuard(Statement line, Formula when)
    {
        FirstGuard ??= line;
        _refused = Formula.Or(_refused, when);
    }

    /// <summary>Returns the networks and files of the admitted peers. Null unless the guards refuse exactly all others.</summary>
    public List<HoconItem>? TryList()
    {
        var admitted = _refused.Invert();
        var lines = admitted.Acls.SelectMany(acl => acl.Lines).ToList();
        var isList = admitted.Key == Formula.Or(admitted.Acls.Select(acl => new Formula.AclTest(acl))).Key
            && lines.Count > 0 && lines.TrueForAll(line => line is { Criterion: "src", Values: not ["-M", ..] });
        var entries = lines.SelectMany(line => line.Values).Where(value => value != "-f").Distinct();
        return isList ? [.. entries.Select(entry => new HoconItem(entry, FirstGuard))] : null;
    }
}
