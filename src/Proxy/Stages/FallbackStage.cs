using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Guards;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>
/// Gives a static fallback the <see cref="ShorterLifetime"/> of the requested URL and of its own. Otherwise browsers would keep index.html
/// for a year in place of an asset that a deployment has not copied yet.
/// </summary>
/// <param name="editors">The stages that set response headers, in the order in which a response passes them.</param>
internal sealed class FallbackStage(EventLoop loop, RequestReplay replay, RequestStage[] editors) : RequestStage("fallback")
{
    private readonly ResponseHead _head = new();
    private readonly FieldLines _requested = new(loop.Rules);
    private readonly FieldLines _own = new(loop.Rules);

    private byte[] Buffer => field ??= new byte[loop.Memory.BufferSize];

    /// <summary>Determines the headers, before the response is written.</summary>
    public void Prepare(RequestContext request, StaticFile fallback)
    {
        // Only paths and rules can tell two URLs apart.
        if (request.Paths.Selected is null && request.Http.ResponseRules.IsEmpty && request.BackendRules!.ResponseRules.IsEmpty)
            return;
        try
        {
            var path = new HeadWriter(Buffer);
            if (!FileNames.IsRewritten(request) || !FileNames.TryWriteBeforeRewrite(ref path, request, fallback.OwnPath))
                FileNames.WriteOwn(ref path, request, fallback.OwnPath);
            var isKnown = !path.Overflowed && TryRead(request, fallback, path.Written, _own)
                && TryRead(request, fallback, request.View().RawPath, _requested)
                && TryCombine(_requested.All, request.FallbackHeaders) && TryCombine(_own.All, request.FallbackHeaders);
            if (isKnown)
                return;
            request.FallbackHeaders.Clear();
            request.FallbackHeaders.TryAppend("Cache-Control: no-store\r\n"u8);
        }
        finally
        {
            _requested.Clear();
            _own.Clear();
        }
    }

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (request.FallbackHeaders.Length == 0 || response.Head.Status >= 400)
            return;
        var changes = response.Changes ??= request.BeginResponseChanges();
        foreach (var line in new HeaderLines(request.FallbackHeaders.All))
        {
            changes.Headers.Remove(line.Name, changes.Headers.Length);
            if (!line.Value.IsEmpty)
                changes.Headers.TryAppend(line.Text);
        }
    }

    /// <summary>Collects the cache headers that the file would get under a path. Returns false if a rule fails.</summary>
    private bool TryRead(RequestContext request, StaticFile file, ReadOnlySpan<byte> path, FieldLines result)
    {
        if (replay.Begin(request, path) is not { } copy)
            return false;
        try
        {
            if (replay.Run(copy) != StageResult.Continue)
                return false;
            var text = new HeadWriter(Buffer);
            text.Add(file.Head);
            text.Add("Content-Length: "u8);
            text.Add(file.Status.Length);
            text.Add("\r\n\r\n"u8);
            _head.Parse(text.WrittenFrom(0), isHeadResponse: false);
            var response = new ResponseEditor(_head, text.Written, output: default);
            foreach (var editor in editors)
                editor.OnResponse(copy, ref response);
            foreach (var line in new HeaderLines(response.Changes is { } changes ? changes.Headers.All : default))
            {
                if (ShorterLifetime.IsCacheHeader(line.Name))
                    result.TryAppend(line.Text);
            }

            return true;
        }
        finally
        {
            copy.Release();
        }
    }

    /// <summary>Adds the combined value for each name among the lines. Returns false if they do not fit.</summary>
    private bool TryCombine(ReadOnlySpan<byte> lines, FieldLines result)
    {
        foreach (var line in new HeaderLines(lines))
        {
            if (result.Contains(line.Name))
                continue;
            var writer = new HeadWriter(Buffer);
            writer.Add(line.Name);
            writer.Add(": "u8);
            ShorterLifetime.WriteValue(ref writer, line.Name, _requested.All, _own.All);
            writer.Add("\r\n"u8);
            if (writer.Overflowed || !result.TryAppend(writer.Written))
                return false;
        }

        return true;
    }
}
