using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Tracing;

/// <summary>
/// Runs a frontend's compiled rules on a hypothetical request and records those that apply. Nothing is sent or counted, and authentication
/// is assumed to succeed. Used only on the loop's thread.
/// </summary>
internal sealed class RouteTracer(EventLoop loop, LoopFrontend frontend, RouteQuery query)
{
    private readonly TraceSession _session = new(loop, frontend.Name, query);
    private readonly byte[] _bytes = Encoding.UTF8.GetBytes(query.Head);
    private readonly List<RouteStep> _steps = [new("frontend", frontend.Name)];
    private LoopBackend? _backend;

    private RequestHead Head => loop.Messages.Request;

    public ImmutableArray<RouteStep> Trace()
    {
        var result = Route();
        return [.. _steps, new("result", result)];
    }

    private string Route()
    {
        if (frontend.IsClosed)
            return "The connection is refused, because the frontend is closed.";
        if (frontend.Rules is { } rules && !IsAdmitted(rules))
            return "The connection is rejected.";
        if (frontend.Http is { } http && (ParseHead(http) ?? ApplyRules(http)) is { } response)
            return response;

        var backend = _backend ?? frontend.ServerNames?.Find(_session.TlsServerName) ?? frontend.Backend;
        if (backend.Name.Length == 0)
            return "The request fails: no rule selects a backend, and the frontend has no default backend.";
        _session.BackendName = backend.Name;
        _steps.Add(new RouteStep("backend", backend.Name));
        if (frontend.Http is not null && backend.Http is { } stage && ApplyRules(stage) is { } backendResponse)
            return backendResponse;
        return backend.ServerCount switch
        {
            0 => $"The request fails: backend {backend.Name} has no usable server.",
            1 => $"The request goes to the only usable server of backend {backend.Name}.",
            var count => $"The request goes to one of the {count} usable servers of backend {backend.Name}.",
        };
    }

    private bool IsAdmitted(ConnectionRules rules)
    {
        // Rules cannot read a request inside TLS that is passed through.
        var isReadable = (!_session.IsTls || rules.HasDeferredRules) && _bytes.Length <= NodeSettings.MinBufferSize;
        var content = isReadable ? _bytes : [];
        return rules.TryAdmit(_session, new() { ServerName = _session.TlsServerName, Content = content }, ref _backend, OnRule)
            && rules.TryAdmitDecrypted(_session, new() { ServerName = _session.TlsServerName, Content = content }, ref _backend, OnRule);
    }

    /// <returns>The result if the request does not reach the rules, otherwise null.</returns>
    private string? ParseHead(HttpFrontend http)
    {
        if ((_bytes.Length > NodeSettings.MinBufferSize ? HeadError.TooLarge : Head.Parse(_bytes)) is not HeadError.None and var error)
            return $"The proxy responds with status {error.ToStatusCode()}, because the request is invalid.";
        (Head.NormalizesPath, Head.NormalizesHost) = (http.Settings.NormalizesPath, http.Settings.NormalizesHost);
        loop.Messages.Changes.Begin(default);
        return http.MonitorUri.Length > 0 && RequestRouting.IsMonitorRequest(CreateMessageView(null), http.MonitorUri)
            ? "The proxy responds itself, because this is the monitor-uri."
            : null;
    }

    /// <returns>The result if the rules respond to the request, otherwise null.</returns>
    private string? ApplyRules(HttpStage stage)
    {
        var changes = loop.Messages.Changes;
        stage.Reserved?.RemoveFrom(Head, _bytes);
        return stage.Rules.Apply(changes, CreateMessageView(stage.Rules.VisibleChanges(changes)), ref _backend, OnRule)?.Action switch
        {
            null => changes.Failed ? "The request fails, because a rule cannot rewrite it." : null,
            HttpAction.Deny deny => $"The proxy denies the request with status {deny.Status}.",
            HttpAction.Redirect redirect => $"The proxy redirects the client with status {redirect.Code}.",
            _ => "The proxy responds as the last rule specifies.",
        };
    }

    private MessageView CreateMessageView(MessageChanges? changes) => new(_bytes, Head, Head, 0, _session, changes);

    private void OnRule(HttpRule rule) => _steps.Add(new RouteStep("rule", rule.Description + rule.Action switch
    {
        HttpAction.BasicAuth or HttpAction.ForwardAuth => " (assuming a valid login)",
        HttpAction.UseBackend when _backend is not null => " (no effect: an earlier rule selected the backend)",
        _ => "",
    }));
}
