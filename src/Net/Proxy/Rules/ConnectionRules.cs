using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Preface;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Rules;

/// <summary>
/// A frontend's connection rules, compiled for one loop. They decide which clients may connect and, in mode tcp, select the backend.
/// Evaluation allocates nothing. May be created on any thread.
/// </summary>
internal sealed class ConnectionRules
{
    private readonly CompiledRule[] _rules;
    private readonly bool[] _readsRequest;
    private readonly int _firstDeferred;

    private ConnectionRules(FrontendSettings frontend, EventLoop loop)
    {
        _rules = [.. frontend.ConnectionRules.Select(rule => new CompiledRule(rule, loop))];
        var leaves = frontend.ConnectionRules.Select(rule => rule.When?.Leaves ?? []).ToList();
        _readsRequest = [.. leaves.Select(rule => rule.Any(leaf => leaf is HttpCondition.FirstRequest { Test: not null }))];
        _firstDeferred = leaves.TakeWhile(rule => frontend.Tls is null || !rule.Any(leaf => leaf is HttpCondition.Content)).Count();
        var all = leaves.SelectMany(rule => rule).ToArray();
        if (all.OfType<HttpCondition.Content>().ToArray() is [_, ..] content)
            Inspector = new ContentInspector(content, loop.Messages.Request);
        NeedsServerName = (Inspector is not null && !HasDeferredRules)
            || all.Any(leaf =>
                leaf is HttpCondition.Text { Subject: HttpSubject.ServerName or HttpSubject.Alpn } or HttpCondition.FirstBytes);
    }

    /// <summary>Null if no rule has a <see cref="HttpCondition.Content"/> condition.</summary>
    public ContentInspector? Inspector { get; }

    /// <summary>True if a rule tests decrypted data. That rule and all later ones run after the TLS handshake.</summary>
    public bool HasDeferredRules => _firstDeferred < _rules.Length;

    /// <summary>True if a rule tests the client's first bytes, such as the server name in the ClientHello.</summary>
    public bool NeedsServerName { get; }

    /// <summary>Returns null if there are no rules, so that connections can skip rule evaluation entirely.</summary>
    public static ConnectionRules? Create(FrontendSettings frontend, EventLoop loop) =>
        frontend.ConnectionRules.IsEmpty ? null : new ConnectionRules(frontend, loop);

    /// <summary>Applies the rules that are not deferred to a connection.</summary>
    /// <param name="backend">Set if a rule selects a backend, otherwise unchanged.</param>
    /// <param name="trace">Makes this a dry run without side effects, and receives each rule that applies.</param>
    /// <returns>False if the client is rejected.</returns>
    public bool TryAdmit(Session session, in ClientPreface preface, ref LoopBackend? backend, Action<HttpRule>? trace = null)
    {
        session.IsAcceptedByRule = false;
        return Apply(0, _firstDeferred, session, preface, ref backend, trace);
    }

    /// <summary>Continues <see cref="TryAdmit"/> with the deferred rules.</summary>
    public bool TryAdmitDecrypted(Session session, in ClientPreface preface, ref LoopBackend? backend, Action<HttpRule>? trace = null) =>
        Apply(_firstDeferred, _rules.Length, session, preface, ref backend, trace);

    private bool Apply(int first, int end, Session session, in ClientPreface preface, ref LoopBackend? backend, Action<HttpRule>? trace)
    {
        RequestHead? request = null;
        var isReadable = Inspector is null || Inspector.TryParse(preface.Content, out request);
        var view = new MessageView(preface.Content, request!, request, 0, session, null) { Preface = preface };
        for (var i = first; i < end; i++)
        {
            var rule = _rules[i];
            if (session.IsAcceptedByRule && rule.Backend is null)
                continue;

            // An unusual spelling of a request must not bypass a rule.
            if (!isReadable && _readsRequest[i] && (rule.Backend is null || backend is null))
                return false;
            if (rule.When is not null && !rule.When.Evaluate(view))
                continue;
            trace?.Invoke(rule.Source);
            switch (rule.Action)
            {
                case HttpAction.Track when trace is not null:
                    break;
                case HttpAction.Reject:
                    return false;
                case HttpAction.Allow:
                    session.IsAcceptedByRule = true;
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
