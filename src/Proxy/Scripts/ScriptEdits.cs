using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Scripts;

/// <summary>Carries out the steps of a <see cref="ScriptDecision"/>.</summary>
internal static class ScriptEdits
{
    private const string TooLarge = "the response of a script is too large";

    /// <param name="isForGuards">True to set only the variables.</param>
    public static void Apply(
        ScriptDecision decision, BoundScript script, MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor,
        bool isForGuards)
    {
        var request = (RequestContext)message.State!;
        // A fallback does not change what the rules have concluded from the requested path.
        var setsVariables = request.NameKind is not (NameKind.Fallback or NameKind.Router);
        foreach (var step in decision.Steps)
        {
            var name = decision[step.Name];
            var value = decision[step.Value];
            switch (step.Function)
            {
                case ScriptFunction.SetVar when setsVariables && step.IsDispute:
                    changes.DisputeVariable(name, value);
                    break;
                case ScriptFunction.SetVar when setsVariables:
                    changes.SetVariable(name, value);
                    break;
                case var _ when isForGuards:
                    break;
                case ScriptFunction.SetHeader:
                    changes.DeleteHeader(name, message);
                    changes.AddHeader(name, value);
                    break;
                case ScriptFunction.AddHeader:
                    changes.AddHeader(name, value);
                    break;
                case ScriptFunction.DelHeader:
                    changes.DeleteHeader(name, message);
                    break;
                case ScriptFunction.AddResponseHeader when !request.ResponseHeaders.TryAdd(name, value):
                    changes.Fail();
                    break;
                case ScriptFunction.UseRoute:
                    RouteNames.Select(request, value);
                    break;
                case ScriptFunction.SetPath:
                    changes.SetPath(value, message);
                    break;
                case ScriptFunction.SetQuery:
                    changes.SetQuery(value, message);
                    break;
            }
        }

        if (!isForGuards && !script.Settings.Backends.IsEmpty)
            SelectBackend(decision, script, changes, ref cursor);
    }

    /// <summary>Sends the response of a decision that has a status.</summary>
    public static StageResult Respond(ScriptDecision decision, RequestContext request)
    {
        foreach (var step in decision.Steps)
        {
            var isHeader = step.Function == ScriptFunction.AddResponseHeader;
            if (isHeader && !request.ResponseHeaders.TryAdd(decision[step.Name], decision[step.Value]))
                return request.Fail(500, TooLarge);
        }

        var last = decision.Response;
        var hasBody = last.Function == ScriptFunction.Respond;
        if (!hasBody && decision.Status >= 400)
            return request.Fail(decision.Status, reason: null);
        var body = hasBody ? decision[last.Value] : default;
        var writer = new HeadWriter(request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        writer.Add("HTTP/1.1 "u8);
        writer.Add(decision.Status);
        writer.Add((byte)' ');
        writer.AddLatin1(ReasonPhrases.Get(decision.Status));
        writer.Add("\r\n"u8);
        if (decision.Status != 204)
        {
            writer.Add("Content-Length: "u8);
            writer.Add(body.Length);
            writer.Add("\r\n"u8);
        }

        if (!hasBody)
            writer.AddField("Location"u8, decision[last.Value]);
        else if (!body.IsEmpty)
            writer.AddField("Content-Type"u8, decision[last.Name]);
        writer.Add("\r\n"u8);
        writer.Add(body);
        return writer.Overflowed ? request.Fail(500, TooLarge) : request.Respond(writer.Written);
    }

    /// <summary>The guards of the backends that other readings of the path select apply too.</summary>
    private static void SelectBackend(ScriptDecision decision, BoundScript script, MessageChanges changes, ref RuleCursor cursor)
    {
        var selected = decision.TryFind(ScriptFunction.UseBackend, default, out var name) ? script.Backends.Get(name) : null;
        var isSettled = selected is not null;
        foreach (var step in decision.Steps)
        {
            if (step is not { Function: ScriptFunction.UseBackend, IsDispute: true })
                continue;
            var other = decision[step.Value];
            isSettled &= !other.IsEmpty;
            var backend = other.IsEmpty ? selected! : script.Backends.Get(other);
            changes.BeginDispute().AddBackend(backend, matches: other.IsEmpty, hasBackend: cursor.Backend is not null);
        }

        cursor.Backend ??= selected;
        if (isSettled)
            changes.Disputes?.Settle(selected!);
    }
}
