using HaActors.Proxy.Log;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>The log formats that HAProxy puts into its own environment (HAProxy manual, sections 2.3 and 8.2).</summary>
internal static class PredefinedFormats
{
    /// <summary>True for the CLF formats, whose times and quoting a node cannot write.</summary>
    public static bool IsUnsupported(string variable) => variable is "HAPROXY_HTTP_CLF_LOG_FMT" or "HAPROXY_TCP_CLF_LOG_FMT";

    /// <summary>Returns null for any other variable.</summary>
    public static string? Find(string variable) => variable switch
    {
        "HAPROXY_HTTP_LOG_FMT" => LogFormat.HttpText,
        "HAPROXY_HTTPS_LOG_FMT" => $"{LogFormat.HttpText} %[fc_err]/%[ssl_fc_err,hex]/%[ssl_c_err]/%[ssl_c_ca_err]/%[ssl_fc_is_resumed] "
            + "%[ssl_fc_sni]/%sslv/%sslc",
        "HAPROXY_TCP_LOG_FMT" => LogFormat.TcpText,
        _ => null,
    };
}
