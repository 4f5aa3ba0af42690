using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads the <c>cache</c> block of a backend.</summary>
internal static partial class CacheReader
{
    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    /// <summary>Returns null if the backend has no cache.</summary>
    public static CacheSettings? Read(Section backend)
    {
        var section = backend.GetSection("cache");
        var isEnabled = section.GetText("enabled") == "auto"
            ? !ReferenceConf.IsDefault(backend.Find("cache"))
            : section.GetBool("enabled");
        var cookies = section.GetList("ignore-cookies");
        var headers = section.GetList("ignore-headers");
        var settings = new CacheSettings
        {
            MaxSize = section.GetSize("max-size", 64 << 10, 1L << 40),
            MaxObjectSize = (int)section.GetSize("max-object-size", 1 << 10, 1 << 30),
            MaxAge = section.GetDuration("max-age", TimeSpan.FromSeconds(1), MaxTime),
            DefaultMaxAge = section.GetDuration("default-max-age", TimeSpan.Zero, MaxTime),
            StaleIfDown = section.GetDuration("stale-if-down", TimeSpan.Zero, MaxTime),
            StaleIfError = section.GetDuration("stale-if-error", TimeSpan.Zero, MaxTime),
            LockTimeout = section.GetDuration("lock-timeout", TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1)),
            IgnoredCookies = cookies.IsEmpty ? [] : [.. cookies.Select(name => ReadCookieName(section, name))],
            IgnoredHeaders = headers.IsEmpty ? [] : [.. headers.Select(name => ReadHeaderName(section, name))],
        };
        section.RejectUnknownKeys();
        if (backend.GetText("root").Length == 0 || (StaticFolderReader.AllowsServers(backend) && backend.FindOwn("cache") is not null))
            return isEnabled ? settings : null;
        if (isEnabled && backend.FindOwn("cache") is { } unused)
            backend.Reading.Fail(unused, "cannot be combined with root: only the responses of servers are cached");
        return null;
    }

    private static string ReadCookieName(Section section, ConfigScalar name)
    {
        if (!NamePattern().IsMatch(name.Text))
            section.Reading.Fail(name, "must be the name of a cookie, such as _gid, or the start of names followed by *, such as \"_ga*\"");
        return name.Text;
    }

    private static string ReadHeaderName(Section section, ConfigScalar name)
    {
        if (!NamePattern().IsMatch(name.Text))
            section.Reading.Fail(name, "must be the name of a header, such as X-Site-Key, or the start of names followed by *");
        else if (name.Text.ToLowerInvariant() is "authorization" or "proxy-authorization" or "cookie")
            section.Reading.Fail(name, "always counts as a credential. For cookies, write ignore-cookies");
        return name.Text;
    }

    [GeneratedRegex(@"^[A-Za-z0-9!#$%&'+.^_`|~-]+\*?\z")]
    private static partial Regex NamePattern();
}
