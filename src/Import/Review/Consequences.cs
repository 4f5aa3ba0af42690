namespace HaActors.Import.Review;

/// <summary>Says what clients and servers would notice of a line that was dropped or weakened.</summary>
internal static class Consequences
{
    public static string Describe(Statement at, BlockerCause cause) => at.Words switch
    {
        _ when cause == BlockerCause.DroppedDelay => "matching clients are served without a delay",
        ["stick", _, "dst", ..] => "clients return to a server that has failed and recovered, which may split a database's writes",
        ["stick" or "balance" or "persist" or "appsession" or "force-persist" or "ignore-persist", ..] =>
            "a user's requests or connections may reach another server than the one with the session",
        ["cookie", ..] when at.Words.Contains("prefix") && at.Words.Contains("dynamic") => "users who are logged in lose their server",
        ["cookie", ..] when !at.Words.Contains("insert") && !at.Words.Contains("prefix") =>
            "users who are logged in lose their server once, and servers get their cookies as HAProxy has changed them",
        ["cookie", ..] => "the cookie is set without this option",
        ["http-request", "set-header" or "add-header", var name, ..] => $"servers do not get this value of {name}",
        [_, "set-header" or "add-header", var name, ..] => $"clients do not get this value of {name}",
        [_, "replace-header" or "replace-value", var name, ..] => $"{name} is forwarded without this change",
        ["http-request", "del-header", ..] => "clients can send these headers to the servers",
        [_, "del-header", ..] => "clients see these headers",
        [_, "set-query" or "set-path" or "set-pathq" or "set-uri" or "normalize-uri" or "reqrep" or "reqirep", ..]
            or [_, "replace-path" or "replace-pathq" or "replace-uri", ..] => "servers get another URL than with HAProxy",
        [_, "set-timeout", ..] => "the backend's timeout applies to these requests too",
        ["redirect", ..] or [_, "redirect" or "return" or "set-status", ..] => "clients get another response than with HAProxy",
        ["use_backend", ..] => "matching clients are admitted to the next route, and reach other servers or none",
        ["use-server" or "default_backend", ..] => "matching clients reach other servers, or none",
        ["http-request" or "http-response" or "http-after-response" or "tcp-request", ..] => "traffic is handled without this rule",
        ["http-send-name-header", ..] or ["option", "originalto" or "forwarded" or "forwardfor", ..] =>
            "servers do not get this header as HAProxy sent it",
        ["vrrp_mcast_group4" or "vrrp_mcast_group6" or "mcast_dst_ip", ..] =>
            "the node and keepalived send their adverts to different groups, so they do not fail over together",
        ["source", ..] => "servers and firewalls see another source address",
        ["http-check" or "tcp-check", ..] => "the check may pass a failed server, or fail a healthy one",
        ["rate-limit", ..] => "new connections are accepted at any rate",
        ["filter", ..] => "traffic no longer passes this filter",
        ["bind" or "frontend" or "listen" or "log-forward", ..] => "the clients that depend on it are not served",
        ["server" or "default-server" or "server-template", ..] => "the server is not reached or checked as with HAProxy, and may fail",
        _ => "whatever depends on this setting stops working",
    };
}
