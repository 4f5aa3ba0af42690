using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;

namespace HaActors.Net.Proxy.Rules;

/// <summary>
/// A frontend's connection rules, compiled for one loop. They decide which clients may connect and, in mode tcp, select the backend.
/// Evaluation allocates nothing. May be created on any thread.
/// </summary>
internal sealed class ConnectionRules
{
    private readonly CompiledRule[] _rules;

    private ConnectionRules(ImmutableArray<HttpRule> rules, EventLoop loop)
    {
        _rules = [.. rules.Select(rule => new CompiledRule(rule, loop))];
        NeedsServerName = rules.SelectMany(rule => rule.When?.Leaves ?? [])
            .Any(leaf => leaf is HttpCondition.Text { Subject: HttpSubject.ServerName or HttpSubject.Alpn } or HttpCondition.FirstBytes);
    }

    /// <summary>True if a rule tests the client's first bytes, such as the server name in the ClientHello.</summary>
    public bool NeedsServerName { get; }

    /// <summary>Returns null if there are no rules, so that connections can skip rule evaluation entirely.</summary>
    public static ConnectionRules? Create(FrontendSettings frontend, EventLoop loop) =>
        frontend.ConnectionRules.IsEmpty ? null : new ConnectionRules(frontend.ConnectionRules, loop);

    /// <summary>Applies the rules to a connection.</summary>
    /// <param name="name">The TLS server name; empty if unknown.</param>
    /// <param name="backend">Set if a rule selects a backend, otherwise unchanged.</param>
    /// <param name="trace">Makes this a dry run without side effects, and receives each rule that applies.</param>
    /// <param name="protocols">The protocols that the ClientHello offers.</param>
    /// <returns>False if the client is rejected.</returns>
    public bool TryAdmit(
        Session session,
        ReadOnlySpan<byte> name,
        ref LoopBackend? backend,
        Action<HttpRule>? trace = null,
        ReadOnlySpan<byte> protocols = default)
    {
        var view = new MessageView(name, null!, null, 0, session, null) { OfferedProtocols = protocols };
        var isAllowed = false;
        foreach (var rule in _rules)
        {
            if ((isAllowed && rule.Backend is null) || (rule.When is not null && !rule.When.Evaluate(view)))
                continue;
            trace?.Invoke(rule.Source);
            switch (rule.Action)
            {
                case HttpAction.Track when trace is not null:
                    break;
                case HttpAction.Reject:
                    return false;
                case HttpAction.Allow:
                    isAllowed = true;
                    break;
                case HttpAction.UseBackend:
                    backend ??= rule.Backend;
                    break;
                case HttpAction.Track:
                    var source = view.Source;
                    rule.Rates!.Count(source.AddressBytes, view.Now);
                    session.TrackConnection(rule.ConnectionCounts!);
                    break;
            }
        }

        return true;
    }
}
