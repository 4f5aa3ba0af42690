using System.Collections.Immutable;
using System.Net;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Scripts;

namespace HaActors.Proxy.Tracing;

/// <summary>Traces an example through a frontend that has only the handlers of its script. Used only on the loop's thread.</summary>
internal sealed class ExampleRunner(EventLoop loop, LoopFrontend frontend, ScriptExample example)
{
    private const string Invalid = "error: the example is not a valid HTTP message";

    private readonly TraceClient _client = new(loop, frontend, ToQuery(frontend, example));

    /// <summary>Returns the script's decisions, without its log lines.</summary>
    public ImmutableArray<string> Run()
    {
        _client.Trace.Example = example;
        var error = example.User.Length > 0 ? LogIn() : Connect();
        var lines = from step in _client.Trace.Steps
                    where step.Step == ScriptRule.TraceStep
                    let line = step.Text[(step.Text.IndexOf(' ') + 1)..]
                    where line != ScriptRule.Pass && line.Split(' ')[0] != "log"
                    select line;
        return error is null ? [.. lines.DefaultIfEmpty(ScriptRule.Pass)] : [error];
    }

    private static RouteQuery ToQuery(LoopFrontend frontend, ScriptExample example) =>
        new(frontend.Name, example.Client, new(IPAddress.Loopback, example.ServerName.Length > 0 ? 443 : 80), example.ServerName, "");

    private string? LogIn()
    {
        var user = Encoding.UTF8.GetBytes(example.User);
        frontend.LoginScript?.AdmitsLogin(new MessageView(default, null!, null, 0, _client, null), user, user);
        return frontend.LoginScript is null ? "error: the example has a user, but the script has no on_login" : null;
    }

    private string? Connect()
    {
        if (frontend is { Rules: null, Http: { Rules.IsEmpty: true, ResponseRules.IsEmpty: true } })
            return "error: the example needs a user, because the script has only on_login";
        IRuleBackend? backend = null;
        if (frontend.Rules?.TryAdmit(_client, default, ref backend) == false)
            return null;
        var request = loop.Pipeline.Contexts.Rent();
        try
        {
            var bytes = Encoding.UTF8.GetBytes(example.Head);
            request.Head.AcceptsNonAscii = true;
            if (bytes.Length > loop.Memory.BufferSize || request.Head.Parse(bytes) != HeadError.None)
                return Invalid;
            request.Begin(_client, frontend, bytes);
            request.EscapeTarget();
            return loop.Pipeline.Run(request) == StageResult.Continue ? Respond(request) : null;
        }
        finally
        {
            request.Release();
        }
    }

    private string? Respond(RequestContext request)
    {
        if (example.ResponseHead.Length == 0)
            return request.Http.Rules.IsEmpty && frontend.Rules is null ? "error: the example needs a status for on_response" : null;
        var bytes = Encoding.UTF8.GetBytes(example.ResponseHead);
        var head = new ResponseHead();
        if (bytes.Length > loop.Memory.BufferSize || head.Parse(bytes, isHeadResponse: true) != HeadError.None)
            return Invalid;
        var response = new ResponseEditor(head, bytes, loop.Memory.HeadBuffer);
        loop.Pipeline.OnResponse(request, ref response);
        return null;
    }
}
