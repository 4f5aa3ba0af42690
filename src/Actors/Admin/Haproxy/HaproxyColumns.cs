using System.Collections.Frozen;
using System.Collections.Immutable;

namespace HaActors.Actors.Admin.Haproxy;

/// <summary>A column of HAProxy's statistics.</summary>
/// <param name="Tag">
/// Three letters that give the origin, nature and scope of the value (HAProxy management.txt, section 9.2). For example, <c>MCP</c> is a
/// counter and <c>MMP</c> is a maximum.
/// </param>
/// <param name="Type">str, u32, s32 or u64.</param>
public sealed record HaproxyColumn(string Name, string Tag, string Type);

/// <summary>
/// The statistics columns of HAProxy 2.6, in HAProxy's order. The columns of its statistics modules follow the column named "-". Tools
/// select columns by name or by index.
/// </summary>
public static class HaproxyColumns
{
    // In this list, a column name that is not followed by a tag and a type denotes a counter.
    private const string Text =
        "pxname:KNS:str svname:KNS:str qcur:MGP:u32 qmax:MMP:u32 scur:MGP:u32 smax:MMP:u32 slim:CLP:u32 stot bin bout dreq dresp ereq econ "
        + "eresp wretr "
        + "wredis status:SGP:str weight:MaP:u32 act:SGP:u32 bck:SGP:u32 chkfail chkdown lastchg:MAP:u32 downtime:MAP:u32 qlimit:CGS:u32 "
        + "pid:KGP:u32 "
        + "iid:KGS:u32 sid:KGS:u32 throttle:MaP:u32 lbtot tracked:CNS:str type:CGS:u32 rate:MRP:u32 rate_lim:CLP:u32 rate_max:MMP:u32 "
        + "check_status:MOP:str check_code:MOP:u32 check_duration:MDP:u64 hrsp_1xx hrsp_2xx hrsp_3xx hrsp_4xx hrsp_5xx hrsp_other hanafail "
        + "req_rate:MRP:u32 req_rate_max:MMP:u32 req_tot cli_abrt srv_abrt comp_in comp_out comp_byp comp_rsp lastsess:MAP:s32 "
        + "last_chk:MOP:str "
        + "last_agt:MOP:str qtime:MaP:u32 ctime:MaP:u32 rtime:MaP:u32 ttime:MaP:u32 agent_status:MOP:str agent_code:MOP:u32 "
        + "agent_duration:MDP:u64 "
        + "check_desc:MOP:str agent_desc:MOP:str check_rise:CGS:u32 check_fall:CGS:u32 check_health:CGS:u32 agent_rise:CGS:u32 "
        + "agent_fall:CGS:u32 "
        + "agent_health:CGS:u32 addr:CGS:str cookie:CNS:str mode:CGS:str algo:CGS:str conn_rate:MRP:u32 conn_rate_max:MMP:u32 conn_tot "
        + "intercepted "
        + "dcon dses wrew connect reuse cache_lookups cache_hits srv_icur:MGP:u32 src_ilim:CLP:u32 qtime_max:MMP:u32 ctime_max:MMP:u32 "
        + "rtime_max:MMP:u32 ttime_max:MMP:u32 eint idle_conn_cur:MGP:u32 safe_conn_cur:MGP:u32 used_conn_cur:MGP:u32 "
        + "need_conn_est:MGP:u32 "
        + "uweight:MaP:u32 agg_server_status:MGP:u32 agg_server_check_status:MGP:u32 agg_check_status:MGP:u32 -:KNS:str ssl_sess "
        + "ssl_reused_sess "
        + "ssl_failed_handshake h2_headers_rcvd h2_data_rcvd h2_settings_rcvd h2_rst_stream_rcvd h2_goaway_rcvd "
        + "h2_detected_conn_protocol_errors "
        + "h2_detected_strm_protocol_errors h2_rst_stream_resp h2_goaway_resp h2_open_connections:MGP:u64 h2_backend_open_streams:MGP:u64 "
        + "h2_total_connections h2_backend_total_streams h1_open_connections:MGP:u64 h1_open_streams:MGP:u64 h1_total_connections "
        + "h1_total_streams "
        + "h1_bytes_in h1_bytes_out h1_spliced_bytes_in h1_spliced_bytes_out";

    public static readonly ImmutableArray<HaproxyColumn> All =
    [
        .. Text.Split(' ')
            .Select(column => column.Split(':'))
            .Select(parts =>
                parts.Length == 1 ? new HaproxyColumn(parts[0], "MCP", "u64") : new HaproxyColumn(parts[0], parts[1], parts[2])),
    ];

    private static readonly FrozenDictionary<string, int> IndexByName =
        All.Select((column, i) => (column.Name, i)).ToFrozenDictionary(each => each.Name, each => each.i);

    /// <summary>Returns the position of a column in a line.</summary>
    public static int IndexOf(string column) => IndexByName[column];

    /// <summary>
    /// Returns the value of a column in a line. The value is empty in the cases where HAProxy also leaves the column empty.
    /// </summary>
    public static string GetValue(this ImmutableArray<string> line, string column) => line[IndexOf(column)];
}
