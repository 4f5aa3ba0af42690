using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>Applies the response rules with <c>always</c> to redirects, returned responses and error pages.</summary>
internal static class OwnResponseRules
{
    /// <summary>Returns the changed head, or the given one if no rule applies or the result does not fit.</summary>
    /// <param name="parsed">Is overwritten.</param>
    public static ReadOnlySpan<byte> Apply(RequestContext request, ReadOnlySpan<byte> head, ResponseHead parsed, Span<byte> output)
    {
        // The parser needs writable bytes. It changes none in a well-formed head, so its offsets apply to the original.
        if (!head.TryCopyTo(output) || parsed.Parse(output[..head.Length], isHeadResponse: false) != HeadError.None)
            return head;

        // The parser drops hop-by-hop headers, but these are already meant for the client.
        foreach (ref var field in parsed.Fields)
            field.Dropped = false;
        var changes = request.BeginResponseChanges();
        foreach (var rules in (ReadOnlySpan<RuleSet?>)[request.BackendRules?.AlwaysRules, request.Http.AlwaysRules])
        {
            if (rules is null)
                continue;
            var cursor = default(RuleCursor);
            var view = new MessageView(head, parsed, null, parsed.Status, request.Client, rules.VisibleChanges(changes))
            {
                State = request,
            };
            rules.Apply(changes, view, ref cursor);
        }

        var writer = new HeadWriter(output);
        writer.Add(head[..parsed.FieldsStart]);
        writer.AddFields(head, parsed);
        writer.Add(changes.Headers.All);
        writer.Add("\r\n"u8);
        return writer.Overflowed || changes.Failed ? head : output[..writer.Length];
    }

    public static bool Exist(RequestContext request) => (request.BackendRules?.AlwaysRules ?? request.Http.AlwaysRules) is not null;
}
