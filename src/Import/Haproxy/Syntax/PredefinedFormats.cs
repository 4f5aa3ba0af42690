using HaActors.Proxy.Log;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>The log formats that HAProxy puts into its own environment (HAProxy manual, sections 2.3 and 8.2).</summary>
internal static class PredefinedFormats
{
    private const string Client = "%{+Q}o %{-Q}ci - -", Route = "\"\" \"\" %cp %ms %ft %b %s", Counts = "%ac %fc %bc %sc %rc %sq %bq";

    /// <summary>Returns null for any other variable.</summary>
    public static string? Find(string variable) => variable switch
    {
        "HAPROXY_HTTP_LOG_FMT" => LogFormat.HttpText,
        "HAPROXY_HTTPS_LOG_FMT" => $"{LogFormat.HttpText} %[fc_err]/%[ssl_fc_err,hex]/%[ssl_c_err]/%[ssl_c_ca_err]/%[ssl_fc_is_resumed] "
            + "%[ssl_fc_sni]/%sslv/%sslc",
        "HAPROXY_TCP_LOG_FMT" => LogFormat.TcpText,
        "HAPROXY_HTTP_CLF_LOG_FMT" => $"{Client} [%trg] %r %ST %B {Route} %TR %Tw %Tc %Tr %Ta %tsc {Counts} %CC %CS %hrl %hsl",
        "HAPROXY_TCP_CLF_LOG_FMT" => $"{Client} [%T] \"TCP \" 000 %B {Route} %Th %Tw %Tc %Tt %U %ts-- {Counts} \"\" \"\" ",
        _ => null,
    };
}
