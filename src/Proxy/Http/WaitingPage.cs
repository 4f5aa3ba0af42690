using System.Collections.Immutable;
using System.Runtime.InteropServices;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Http;

/// <summary>Writes the response that makes a browser wait, and request the same URL again.</summary>
internal static class WaitingPage
{
    // The empty icon saves the servers a request. At a URL with a fragment, Chromium's refresh only scrolls, so the page cancels it and
    // reloads. A URL in the Refresh header would load, but lose the fragment.
    private static readonly ImmutableArray<byte> BuiltIn =
    [
        .. """
        <!doctype html><html lang="en"><meta name="viewport" content="width=device-width,initial-scale=1"><link rel="icon" href="data:,">
        <meta name="color-scheme" content="light dark"><title>Please wait</title>
        <body style="font:1.1em/1.5 system-ui,sans-serif;max-width:32em;margin:20vh auto;padding:0 1em"
         onload="if(location.href.includes('#')){setTimeout(()=>stop(),500);setTimeout(()=>location.reload(),3000)}"><h1>Please wait</h1>
        <p>This site is very busy. Keep this page open, and it will load when it is your turn. You can reload it without losing your place.
        <p>A cookie keeps your place in the queue. If your browser blocks cookies, you may have to wait until the site is less busy.

        """u8,
    ];

    /// <param name="refresh">In seconds.</param>
    /// <param name="newPass">Null if the browser keeps its pass.</param>
    public static void Respond(RequestContext request, int refresh, WaitingPass? newPass, TicketKey key)
    {
        var rules = request.BackendRules!;
        var page = rules.WaitingRoom!.Page.IsEmpty ? BuiltIn : rules.WaitingRoom.Page;
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add("HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/html; charset=utf-8\r\nCache-Control: no-store\r\n"u8);
        writer.Add("Content-Length: "u8);
        writer.Add(page.Length);
        writer.Add("\r\nRefresh: "u8);
        writer.Add(refresh);
        writer.Add("\r\nRetry-After: "u8);
        writer.Add(refresh);
        writer.Add("\r\n"u8);
        if (newPass is { } pass)
            rules.PassCookie!.WriteSetCookie(ref writer, key, pass, request.Client.IsTls);
        writer.Add("\r\n"u8);
        request.Respond(writer.Written, ImmutableCollectionsMarshal.AsArray(page));
    }
}
