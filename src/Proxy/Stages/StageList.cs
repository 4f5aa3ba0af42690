using HaActors.Net.Certificates;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Guards;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>The order of the stages. A request passes them from the top, and a server's response from the bottom.</summary>
internal static class StageList
{
    public static RequestStage[] Create(EventLoop loop, LiveCertificates certificates, FileLoader files)
    {
        var backendRules = new RuleStage(RuleOwner.Backend);
        var frontendRules = new RuleStage(RuleOwner.Frontend);
        var selection = new BackendSelectionStage();
        var guards = new GuardStage(backendRules);
        var pathRules = new PathRuleStage(backendRules);
        var replay = new RequestReplay(loop, frontendRules, [selection, guards, pathRules]);
        var headers = new SiteHeaderStage();
        var fallback = new FallbackStage(loop, replay, [headers, pathRules, frontendRules]);
        var resourceGuards = new ResourceGuards(loop, new RuleStage(RuleOwner.Backend, replay), replay);
        return
        [
            // First, so that it sees a response after all rules and other filters.
            new CompressionStage(loop, loop.Layers.Get<SharedCompressors>(), loop.Layers.Get<CacheRegistry>().Copies),
            new PrivateFileStage(loop),
            fallback,
            // Before limits and rules, so that no redirect or login blocks the CA or a monitor.
            new AcmeChallengeStage(certificates),
            new MonitorStage(),
            new SiteStage(loop, certificates.Listed),
            new LimitStage(),
            new ClientCertificateStage(),
            frontendRules,
            selection,
            new BodySizeStage(),
            // Before the rules, so that it leaves a Location alone that one of them has changed.
            new LocationStage(),
            guards,
            pathRules,
            resourceGuards,
            headers,
            new StaticFolderStage(loop, files, resourceGuards, fallback),
            new RouteGuardStage(resourceGuards),
            // After all guards, so that a route never changes who is admitted.
            new NamedRouteStage(),
            // After the logins, so that only an admitted client can occupy memory.
            new BufferStage(),
            // Last, so that it serves only what passed all logins, and stores a response before rules and filters change it.
            new CacheStage(loop, loop.Layers.Get<CacheRegistry>()),
        ];
    }
}
