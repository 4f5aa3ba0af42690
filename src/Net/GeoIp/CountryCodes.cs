namespace HaActors.Net.GeoIp;

/// <summary>The two-letter codes of ISO 3166-1. A <see cref="GeoIpTable"/> stores both letters in one number.</summary>
public static class CountryCodes
{
    // The files also use XK for Kosovo, and EU and AP for networks that span a region.
    private static readonly HashSet<string> Known =
    [
        .. """
            AD AE AF AG AI AL AM AO AP AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BV BW BY BZ CA CC CD CF
            CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET EU FI FJ FK FM FO FR GA GB GD GE GF GG GH
            GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY
            KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ NA NC NE NF NG NI NL
            NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS
            ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS XK YE YT ZA ZM ZW
            """.Split([' ', '\n']),
    ];

    /// <summary>Returns the fault of a code that an operator has written, or null if it is valid.</summary>
    public static string? FindFault(string code) => code switch
    {
        "EU" => "stands only for the few networks without a country, not for the members of the EU; list their codes",
        _ when Known.Contains(code) => null,
        _ => "must be the code of a country in upper case (ISO 3166-1), such as DE, US or GB",
    };

    /// <summary>Returns 0 unless the text has two capital letters. DB-IP writes ZZ for no country.</summary>
    public static uint Encode(ReadOnlySpan<byte> code) =>
        code.Length == 2 && !code.ContainsAnyExceptInRange((byte)'A', (byte)'Z') && !code.SequenceEqual("ZZ"u8)
            ? (uint)((code[0] << 8) | code[1])
            : 0;

    /// <summary>Returns an empty text for 0.</summary>
    public static string Format(uint country) => country == 0 ? "" : $"{(char)(country >> 8)}{(char)(country & 0xff)}";
}
