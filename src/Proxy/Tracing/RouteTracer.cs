using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stages;

namespace HaActors.Proxy.Tracing;

/// <summary>
/// Passes a hypothetical request through a frontend's bans, limits, connection rules and <see cref="RequestPipeline"/>, and describes the
/// result. Nothing is sent or counted, and authentication is assumed to succeed. Used only on the loop's thread.
/// </summary>
internal sealed class RouteTracer(EventLoop loop, LoopFrontend frontend, RouteQuery query)
{
    private readonly TraceClient _client = new(loop, frontend, query);
    private readonly byte[] _bytes = Encoding.UTF8.GetBytes(query.Head);

    private bool FitsInBuffer => _bytes.Length <= loop.Memory.BufferSize;

    public ImmutableArray<RouteStep> Trace()
    {
        _client.Trace.Add("frontend", frontend.Name);
        var result = Connect();
        AddBanningList();
        _client.Trace.Add("result", result);
        return [.. _client.Trace.Steps.Select(each => new RouteStep(each.Step, each.Text))];
    }

    private void AddBanningList()
    {
        var (guard, client) = (frontend.Limits.Guard, _client.Source);
        if (guard.IsBanned(client.AddressBytes) && guard.FindBanningList(client.AddressBytes) is { } banning)
            _client.Trace.Add("list", $"{banning} matches");
        else if (guard.FindAbsentList(client.AddressBytes) is { } absent)
            _client.Trace.Add("list", $"{absent} has no copy");
    }

    private string Connect()
    {
        if (frontend.IsClosed)
            return "The connection is refused, because the frontend is closed.";
        var decision = _client.LimitDecision = frontend.Limits.OnConnection(_client, out _);
        if (decision == LimitDecision.Banned)
            return "The connection is rejected, because the client is banned.";
        if (frontend.RejectsConnection(decision))
            return "The connection is rejected, because the client exceeds a limit.";
        IRuleBackend? selected = null;
        if (frontend.Rules is { } rules && !IsAdmitted(rules, ref selected))
            return "The connection is rejected.";
        if (frontend.Http is { } http)
            return SendRequest(http);
        var backend = (LoopBackend?)selected ?? frontend.ServerNames?.Find(_client.TlsServerName) ?? frontend.Backend;
        if (backend.Name.Length == 0)
            return $"The request fails: {BackendSelectionStage.NoBackend}.";
        _client.Trace.Add("backend", backend.Name);
        return Describe(backend);
    }

    private bool IsAdmitted(ConnectionRules rules, ref IRuleBackend? backend)
    {
        // Rules cannot read a request inside TLS that is passed through.
        var isReadable = (!_client.IsTls || rules.HasDeferredRules) && FitsInBuffer;
        var preface = new ClientPreface { ServerName = _client.TlsServerName, Content = isReadable ? _bytes : [] };
        return rules.TryAdmit(_client, preface, ref backend) && rules.TryAdmitDecrypted(_client, preface, ref backend);
    }

    private string SendRequest(HttpFrontend http)
    {
        var request = loop.Pipeline.Contexts.Rent();
        try
        {
            request.Head.AcceptsNonAscii = http.Sites is not null;
            var error = FitsInBuffer ? request.Head.Parse(_bytes) : HeadError.TooLarge;
            if (error != HeadError.None)
                return $"The proxy responds with status {error.ToStatusCode()}, because the request is invalid.";
            _client.Visitor = Visitor.Read(frontend.Limits.Guard, _client.Source, _client.IsTls, request.Head, _bytes);
            request.Begin(_client, frontend, _bytes);
            request.EscapeTarget();
            return loop.Pipeline.Run(request) switch
            {
                StageResult.Continue => Describe(request.Backend!),
                StageResult.Respond => Describe(request.Response),
                _ => $"The request waits in stage {loop.Pipeline.StageOf(request).Name}.",
            };
        }
        finally
        {
            request.Release();
        }
    }

    private static string Describe(LoopBackend backend) => backend.ServerCount switch
    {
        0 => $"The request fails: {TitleOf(backend)} has no usable server.",
        1 => $"The request goes to the only usable server of {TitleOf(backend)}.",
        var count => $"The request goes to one of the {count} usable servers of {TitleOf(backend)}.",
    };

    private static string TitleOf(LoopBackend backend) =>
        backend.Settings.Site is null ? $"backend {backend.Name}" : backend.Settings.Title;

    private static string Describe(LocalResponse response)
    {
        if (response.Outcome == SessionOutcome.NoServer)
            return $"The request fails: {response.Reason}.";
        var action = response switch
        {
            { Kind: LocalResponseKind.Reset } => "resets the connection",
            { Kind: LocalResponseKind.Tarpit } => $"delays the request and then denies it with status {response.Status}",
            { Outcome: SessionOutcome.BadRequest } => $"denies the request with status {response.Status}",
            { Status: 301 or 302 or 303 or 307 or 308 } => $"redirects the client with status {response.Status}",
            _ => $"responds itself with status {response.Status}",
        };
        return response.Reason is null ? $"The proxy {action}." : $"The proxy {action}, because {response.Reason}.";
    }
}
