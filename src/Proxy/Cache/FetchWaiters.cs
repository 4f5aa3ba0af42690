using HaActors.Net.Common;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Cache;

/// <summary>The requests of one loop that wait for a fetch, which may run on any loop. Used only on the loop's thread.</summary>
internal sealed class FetchWaiters(EventLoop loop)
{
    // A request waits again if the response was another variant, was purged, or lost its client.
    private const byte MaxWaits = 3;

    // The group's own timer resumes the requests first. This only keeps the pipeline from failing them.
    private static readonly TimeSpan Unlimited = TimeSpan.FromDays(1);

    private readonly Dictionary<CacheFetch, Group> _groups = [];

    public static bool MayWait(RequestContext request) => request.Cache.Waits < MaxWaits;

    /// <summary>Returns the <see cref="CacheFetch.PassTime"/> of a request.</summary>
    public long GetPassTime(RequestContext request)
    {
        var pass = request.Waiting.Pass;
        var backend = request.Backend!;
        if (backend.WaitingRoom is not { } room || backend.Slots.CountQueued(out _) == 0)
            return long.MaxValue;
        var now = loop.UnixNow;
        var isValid = pass.IssuedAt != 0 && request.BackendRules!.PassCookie!.IsValid(pass, loop.Layers.Get<TicketKeyRing>(), now);
        long? passTime = isValid && !room.Usage.IsOverused(pass.Id, room.Responses) ? pass.IssuedAt : null;
        return request.IsAdmittedByCondition ? WaitingPass.GetAdmittedRank(passTime, now) : passTime ?? long.MaxValue;
    }

    public StageResult Wait(RequestContext request, CacheFetch fetch)
    {
        if (!_groups.TryGetValue(fetch, out var group))
        {
            _groups[fetch] = group = new Group(this, loop, fetch);
            group.Start();
        }

        group.Requests.Add(request);
        return request.Suspend(group, Unlimited);
    }

    private sealed class Group(FetchWaiters owner, EventLoop loop, CacheFetch fetch) : WheelTimer, IAwaitedWork
    {
        public HashSet<RequestContext> Requests { get; } = [];

        public void Start()
        {
            loop.Wheel.Set(this, fetch.LockDeadline);
            fetch.Completion.ContinueWith(
                done => loop.PostUnlessStopped(_ => ResumeAll(done.Result)),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }

        public void Cancel(RequestContext request) => Requests.Remove(request);

        public override void Expire()
        {
            if (loop.Now < fetch.LockDeadline)
            {
                loop.Wheel.Set(this, fetch.LockDeadline);
                return;
            }

            fetch.OnLockTimeout();
            ResumeAll(mayRepeat: false);
        }

        private void ResumeAll(bool mayRepeat)
        {
            loop.Wheel.Cancel(this);
            if (owner._groups.GetValueOrDefault(fetch) == this)
                owner._groups.Remove(fetch);
            foreach (var request in Requests)
            {
                request.Cache.Waits = mayRepeat ? (byte)(request.Cache.Waits + 1) : MaxWaits;
                request.Resume();
            }

            Requests.Clear();
        }
    }
}
