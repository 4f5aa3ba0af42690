using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Log;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// The <see cref="HttpSettings"/> of a frontend, compiled for the sessions of one loop. May be created on any thread, but is used only on
/// the loop's.
/// </summary>
internal sealed class HttpFrontend : HttpRules
{
    /// <param name="name">The frontend's name.</param>
    public HttpFrontend(HttpSettings settings, EventLoop loop, string name, HttpFrontend? previous = null)
        : base(settings, loop.Rules, settings.RulesSeeChanges)
    {
        Settings = settings;
        BareSettings = settings with { Rules = [], ResponseRules = [], ErrorFiles = [], Sites = [], MonitorFail = null };
        RequestIdHeader = Encoding.ASCII.GetBytes(settings.RequestIdHeader);
        Sites = settings.Sites.IsEmpty ? null : new SiteTable(name, settings.Sites, loop, previous?.Sites);
        Reserved = ReservedHeaders.CreateIfAny(
            settings, settings.SharedIdentityHeaders.Append(settings.RequestIdHeader).Where(header => header.Length > 0));
        if (settings.LoginHeaders.AddRange(settings.SharedIdentityHeaders) is [_, ..] verified)
            LoginHeaders = new ReservedHeaders(verified);
        MonitorUri = [.. settings.MonitorUri.Select(character => (byte)character)];
        MonitorFail = settings.MonitorFail is null ? null : CompiledCondition.Compile(settings.MonitorFail, loop.Rules);
        RequestCaptures = new HeaderCaptures(settings.RequestCaptures);
        ResponseCaptures = new HeaderCaptures(settings.ResponseCaptures);
    }

    public HttpSettings Settings { get; }

    /// <summary>The settings without those that can be large, for log records and long sessions.</summary>
    public HttpSettings BareSettings { get; }

    /// <summary>Null if the frontend has no sites.</summary>
    public SiteTable? Sites { get; }

    /// <summary>The timeout for a request head, in milliseconds.</summary>
    public long RequestTimeout => Settings.RequestTimeout.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>The idle timeout between requests, in milliseconds.</summary>
    public long KeepAliveTimeout => Settings.KeepAliveTimeout.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Empty if none is configured.</summary>
    public byte[] MonitorUri { get; }

    /// <summary>Empty if none is configured.</summary>
    public byte[] RequestIdHeader { get; }

    public CompiledCondition? MonitorFail { get; }

    /// <summary>See <see cref="HttpSettings.LoginHeaders"/>. Null if there are none.</summary>
    public ReservedHeaders? LoginHeaders { get; }

    public HeaderCaptures RequestCaptures { get; }

    public HeaderCaptures ResponseCaptures { get; }

    /// <param name="backend">The backend selected for the request, or null.</param>
    public bool HasErrorFile(int status, LoopBackend? backend) => Errors.HasFile(status) || backend?.Http?.Errors.HasFile(status) == true;

    /// <summary>
    /// Returns the complete error response, preferring the backend's. Empty means that the connection closes without a response.
    /// </summary>
    /// <param name="backend">The backend selected for the request, or null.</param>
    public ReadOnlySpan<byte> GetErrorPage(int status, LoopBackend? backend) =>
        backend?.Http is { } own && own.Errors.HasFile(status) ? own.Errors.Get(status) : Errors.Get(status);
}
