namespace HaActors.Proxy.Scripts;

/// <summary>The functions that the host implements. Their names in Lua are in snake case.</summary>
internal enum ScriptFunction
{
    // Only library.lua has these.
    Find,
    Match,
    FindNext,
    Replace,
    RandomBits,

    // From here on, they are in the table ha. These need no request.
    Hash,
    Equal,
    Encode,
    Decode,
    FromJson,

    Method,
    Host,
    Path,
    SentPath,
    Query,
    Param,
    Header,
    Headers,
    RequestHeader,
    Cookie,
    Status,
    Client,
    ServerName,
    User,
    Var,
    Get,

    SetHeader,
    AddHeader,
    DelHeader,
    AddResponseHeader,
    SetPath,
    SetQuery,
    SetVar,
    UseBackend,
    UseRoute,
    Respond,
    Redirect,
    Deny,

    Map,
    Listed,
    Count,
    Log,
    Now,
    Hmac,
}
