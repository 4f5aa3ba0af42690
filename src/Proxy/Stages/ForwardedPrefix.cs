using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Gives the servers of a site at most one X-Forwarded-Prefix, and never that of a client. Allocates nothing.</summary>
internal static class ForwardedPrefix
{
    private static ReadOnlySpan<byte> Name => "x-forwarded-prefix"u8;

    /// <summary>Removes the received headers, except the last one of a trusted proxy if no rule of the frontend has set its own.</summary>
    public static void Filter(RequestContext request)
    {
        var keepsOne = request.Client.Visitor is not null && request.ChangesIfAny?.Headers.Contains(Name) != true;
        var fields = request.Head.Fields;
        for (var i = fields.Length - 1; i >= 0; i--)
        {
            ref var field = ref fields[i];
            if (field.Dropped || !MessageHead.IsNamed(request.Bytes, field, Name))
                continue;
            if (!keepsOne)
                (field.NameLength, field.Dropped, field.Removed) = (0, true, true);
            keepsOne = false;
        }
    }

    /// <summary>Returns the prefix that a trusted proxy has stripped, without a trailing slash.</summary>
    public static ReadOnlySpan<byte> FindOuter(RequestContext request)
    {
        foreach (ref var field in request.Head.Fields)
        {
            if (!field.Dropped && MessageHead.IsNamed(request.Bytes, field, Name))
                return request.Head.GetValue(request.Bytes, field).TrimEnd((byte)'/');
        }

        return default;
    }

    /// <summary>Replaces the header of <c>strip-prefix</c> with both prefixes, because the client's URL has both.</summary>
    public static bool TryCombine(RequestContext request, ReadOnlySpan<byte> outer, ReadOnlySpan<byte> own)
    {
        var line = new HeadWriter(request.Memory.HeadBuffer);
        line.Add("X-Forwarded-Prefix: "u8);
        line.Add(outer);
        line.Add(own);
        line.Add("\r\n"u8);
        var headers = request.Changes.Headers;
        headers.Remove(Name, headers.Length);
        return !line.Overflowed && headers.TryAppend(line.Written);
    }
}
