using System.Text;
using HaActors.Actors.Canaries;
using HaActors.Actors.Messages;
using HaActors.Actors.Serialization;
using HaActors.Net.Model;
using HaActors.Proxy.Backends.Canaries;

namespace HaActors.Actors.Tests.Canaries;

/// <summary>From one worker's counter through the wire format to the verdict.</summary>
public sealed class CanaryCounterTests
{
    private static readonly CanaryLimits Limits = new(TimeSpan.FromSeconds(30), 100, TimeSpan.FromMinutes(5), MaxSlowdown: null);

    private readonly CanaryCounter _counter = new("app", new CanaryShare("run", 25));
    private readonly CanaryJudge _judge = new(Limits, 25);

    public CanaryCounterTests() => Count("GET /", isCanary: false, AttemptResult.Good, 1000);

    [Fact]
    public void Canary_that_responds_with_404_fails()
    {
        Count("GET /", isCanary: true, AttemptResult.Rejected, 10);

        Assert.Equal(CanaryVerdict.Failed, Judge(TimeSpan.Zero));
        Assert.Equal((CanaryMeasure.Rejected, "GET /"), (_judge.Worst!.Measure, _judge.Worst.WorstPath));
    }

    [Fact]
    public void One_rare_path_that_fails_is_found_among_many_successes()
    {
        Count("GET /", isCanary: true, AttemptResult.Good, 5000);
        Count("GET /report", isCanary: false, AttemptResult.Good, 30);
        Count("GET /report", isCanary: true, AttemptResult.Failed, 10);

        Assert.Equal((CanaryVerdict.Failed, "GET /report"), (Judge(TimeSpan.Zero), _judge.Worst!.WorstPath));
    }

    [Fact]
    public void Refused_connections_count_only_after_the_first_response()
    {
        Count("GET /", isCanary: true, AttemptResult.NotConnected, 20);
        Count("GET /", isCanary: true, AttemptResult.Good, 100);
        Assert.Equal(CanaryVerdict.Undecided, Judge(TimeSpan.Zero));
        Assert.Equal(CanaryVerdict.Passed, Judge(Limits.StepTime));

        Count("GET /", isCanary: true, AttemptResult.NotConnected, 20);
        Assert.True(_counter.IsHalted);
        Assert.Equal(CanaryVerdict.Failed, Judge(Limits.StepTime));
    }

    [Fact]
    public void Canary_without_its_share_of_the_writes_does_not_pass()
    {
        Count("GET /", isCanary: true, AttemptResult.Good, 100);
        Count("POST /", isCanary: false, AttemptResult.Good, 10);

        Assert.Equal((CanaryVerdict.Undecided, CanaryVerdict.TooLittleTraffic), (Judge(Limits.StepTime), Judge(Limits.Timeout)));
    }

    private void Count(string path, bool isCanary, AttemptResult result, int times)
    {
        var request = new CountedRequest((uint)path.Length, IsWrite: path.StartsWith('P'), IsSticky: false);
        for (var i = 0; i < times; i++)
            _counter.Count(request, Encoding.ASCII.GetBytes(path), isCanary, result, milliseconds: 20);
    }

    private CanaryVerdict Judge(TimeSpan elapsed)
    {
        var serializer = new ClusterMessageSerializer(null);
        var sent = new CanaryMessages.NodeCounts("h1", [_counter.Read()]);
        var received = serializer.FromBinary(serializer.ToBinary(sent), serializer.Manifest(sent));
        return _judge.Judge(Assert.IsType<CanaryMessages.NodeCounts>(received).Backends, elapsed);
    }
}
