using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>What HAProxy's <c>httpchk</c> or <c>ssl-hello-chk</c> sends, for the rehearsal before a switch.</summary>
internal abstract record OriginalCheck
{
    /// <summary>Returns null for other checks.</summary>
    /// <param name="owner">The imported server or backend, before its check is adapted to a database.</param>
    public static OriginalCheck? Of(HoconBlock owner, HaproxySection section)
    {
        var check = owner.Find("check")?.Block ?? new HoconBlock();
        if (check.Has("hello-only"))
            return new Hello();
        var isLenient = section.LinesOf("option")
            .Any(line => line[1] is "accept-invalid-http-response" or "accept-unsafe-violations-in-http-response");
        return check.Has("request-form") ? new Http(Read("request-form"), Read("method"), Read("host"), isLenient) : null;

        string Read(string key) => check.GetValue(key).Trim('"');
    }

    internal sealed record Hello : OriginalCheck;

    /// <param name="Form">A value of <c>request-form</c>.</param>
    /// <param name="Host">Empty for none.</param>
    internal sealed record Http(string Form, string Method, string Host, bool AcceptsInvalidResponse) : OriginalCheck;
}
