using HaActors.Net.Certificates;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Core;
using HaActors.Proxy.Delivery;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Http2.FlowControl;
using HaActors.Proxy.Http3;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Listings;
using HaActors.Proxy.Log;
using HaActors.Proxy.Login;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Scripts;
using HaActors.Proxy.Stages;
using HaActors.Proxy.Tcp;

namespace HaActors.Proxy;

/// <summary>Creates the event loops of a data plane, each with the state of every layer. Holds the objects that the loops share.</summary>
/// <param name="bufferSize">See <see cref="LoopMemory.BufferSize"/>.</param>
/// <param name="log">Null if ended sessions are not logged.</param>
internal sealed class LoopFactory(ResourceBudget budget, int bufferSize, SessionLog? log = null)
{
    private readonly UrlHistory _urls = new();
    private readonly List<EventLoop> _loops = [];

    public WindowAllowance Windows { get; init; } = new(0, budget);

    public ViolationLog Violations { get; init; } = new();

    public LiveCertificates Certificates { get; init; } = new();

    public LimitRegistry Limits { get; } = new();

    public DownloadedKeys KeySets { get; init; } = new();

    public GeoIpTables GeoIp { get; } = new();

    public ScriptRegistry Scripts { get; } = new();

    public FaultQueue Faults { get; init; } = new();

    public BrokerClient? Broker { get; init; }

    public CacheRegistry Caches { get; } = new(budget);

    public FileCache Files => field ??= new FileCache(Caches) { OnLookedUp = Caches.Copies.RemoveReplaced };

    public ListingStore Listings => field ??= new ListingStore(Caches, Broker);

    public SpoolSpace Spool => field ??= new SpoolSpace(budget, Broker);

    public EventLoop Create(int index)
    {
        var loop = new EventLoop(index, budget, bufferSize) { Faults = Faults };
        loop.Layers.Add(new Http2LoopState(loop, Windows, Violations));
        loop.Layers.Add(new HttpWorkspace(loop, _urls));
        loop.Layers.Add(new EncodingBuffer(2 * bufferSize));
        loop.Layers.Add(new SharedCompressors());
        loop.Layers.Add(new ZstandardPool(budget.Memory / budget.Loops));
        loop.Layers.Add(new PasswordChecks(loop));
        loop.Layers.Add(new TokenChecks(loop, KeySets));
        loop.Layers.Add(new StreamAccess());
        loop.Layers.Add(new ScriptWorkspace(loop, Scripts));
        loop.Layers.Add(new RuleEnvironment(loop.Memory, RouteRules.Source)
        {
            Rates = Limits.Tracked,
            Layers = loop.Layers,
            GeoIp = new GeoIpLookup(GeoIp),
            GetBackend = name => loop.Backends.Get(name),
            IsNodeStopping = () => loop.Frontends.IsNodeStopping,
        });
        loop.Layers.Add(Caches);
        loop.Layers.Add(Spool);
        loop.Layers.Add(Listings);
        loop.Layers.Add(Files.Scripts);
        loop.Layers.Add(new RequestPipeline(loop, StageList.Create(loop, Certificates, new FileLoader(Files, Broker))));
        loop.Layers.Add(new LoopPool<Http2ClientConnection>(loop, MemoryCost.Multiplexer, () => new Http2ClientConnection(loop)));
        loop.Layers.Add(new BackendLoopState(loop) { Broker = Broker });
        loop.Layers.Add(new LoopPool<LoginMachines>(loop, LoginMachines.Size, () => new LoginMachines()));
        loop.Layers.Add(new RedirectResponder(loop, new FileLoader(Files, Broker)));
        loop.Layers.Add(new BackgroundRequests(loop));
        loop.Layers.Add(new ScriptFinishers());
        loop.Layers.Add(new HeldSlots(loop));
        loop.Layers.Add(new FrontendLoopState(loop, log)
        {
            TcpSessions = new(loop, MemoryCost.Session, () => new TcpSession(loop)),
            HttpSessions = new(loop, MemoryCost.Session, () => new HttpSession(loop)),
            StreamSessions = new(loop, MemoryCost.Session, () => new StreamSession(loop)),
            LmtpSessions = new(loop, LmtpSession.Size, () => new LmtpSession(loop)),
            Idle = new IdleClients(loop, _loops),
        });
        _loops.Add(loop);
        Http3LoopState? http3 = null;
        loop.Frontends.Quic.Start = socket => new QuicListener(http3 ??= new Http3LoopState(loop), socket);
        loop.OnMemoryShort = () =>
        {
            if (!Caches.TryShrink() && !Files.TryShrink())
                loop.Frontends.Shedder.OnMemoryShort();
        };
        return loop;
    }
}
