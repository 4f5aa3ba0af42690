using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Redirects to the same URL with HTTPS. Only a site's route has this action, so it has no keyword.</summary>
public sealed record RedirectToHttpsAction(int Port) : RuleAction
{
    private static readonly TextFormat Uri = TextFormat.Parse("%[uri]");

    public override ActionTraits Traits => ActionTraits.Responds;

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => new CompiledResponse(Respond);

    private StageResult Respond(RequestContext request, scoped in MessageView view)
    {
        request.Head.TryGetValue(request.Bytes, "host"u8, out var written);
        var host = request.Head.NormalizeHost(written, out var nameLength);
        if (nameLength == 0)
            return request.Fail(400, "a redirect to HTTPS needs a host name");
        long addressed = 80;
        if (nameLength < host.Length)
            HeadSyntax.TryParseDigits(host[(nameLength + 1)..], out addressed);
        var origin = new HeadWriter(request.Client.Connection.Loop.Rules.ActionBuffer);
        origin.Add("https://"u8);
        origin.Add(host[..nameLength]);
        // If a router has translated the port of this request, it presumably translates port 443 too.
        if (Port != 443 && addressed == view.Destination.Port && request.Client.Visitor is null)
        {
            origin.Add((byte)':');
            origin.Add(Port);
        }

        return RedirectAction.Send(request, view, 308, Uri, origin.Written);
    }
}
