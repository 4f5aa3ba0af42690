using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using HaActors.Actors.Logging;
using HaActors.Config.Nodes;
using HaActors.Host.Logging;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace HaActors.Host.Tests.Logging;

public sealed class ProcessLogTests
{
    private readonly StringWriter _output = new();

    [Fact]
    public void Line_has_utc_time_level_source_and_text()
    {
        new ProcessLog(_output, journal: false, TimeProvider.System).CreateLogger("host").LogInformation("up\nand running");
        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z INFO    host: up \| and running$", _output.ToString().TrimEnd());
    }

    [Theory]
    [InlineData(LogLevel.Debug, "<7>")]
    [InlineData(LogLevel.Information, "<6>")]
    [InlineData(LogLevel.Warning, "<4>")]
    [InlineData(LogLevel.Error, "<3>")]
    public void Journal_line_starts_with_the_syslog_priority(LogLevel level, string head)
    {
        new ProcessLog(_output, journal: true, TimeProvider.System) { Level = LogLevel.Debug }.CreateLogger("host").Log(level, "x");
        Assert.Equal(head + "host: x", _output.ToString().TrimEnd());
    }

    [Fact]
    public void Changed_level_applies_to_existing_loggers()
    {
        var log = new ProcessLog(_output, journal: true, TimeProvider.System);
        var logger = log.CreateLogger("host");
        log.Level = LogLevel.Warning;
        logger.LogInformation("no");
        logger.LogWarning("yes");
        Assert.Equal("<4>host: yes", _output.ToString().TrimEnd());
    }

    [Fact]
    public void Time_value_is_written_to_json_in_ISO_8601_format()
    {
        var log = new ProcessLog(_output, journal: false, TimeProvider.System) { Format = ProcessLogFormat.Json };
        var expiry = new DateTime(2031, 12, 27, 20, 48, 45, DateTimeKind.Utc);
        log.CreateLogger("acme").LogWarning("Valid until {Expiry:u}", expiry);

        Assert.Equal(expiry, JsonDocument.Parse(_output.ToString()).RootElement.GetProperty("values").GetProperty("expiry").GetDateTime());
    }

    [Fact]
    public void Json_entry_is_one_line_with_typed_values()
    {
        var log = new ProcessLog(_output, journal: false, TimeProvider.System) { Format = ProcessLogFormat.Json };
        log.CreateLogger("pages").LogWarning(new IOException("disk"), "{Count} from {Client}", 5, "\"a\"\n\e\ud800");

        var line = _output.ToString().TrimEnd();
        Assert.DoesNotContain(line, char.IsControl);
        var entry = JsonDocument.Parse(line).RootElement;
        Assert.Equal(
            ["warning", "pages", "5 from \"a\"\n\e\ufffd", "System.IO.IOException: disk"],
            new[] { "level", "category", "message", "exception" }.Select(key => entry.GetProperty(key).GetString()));
        Assert.Equal(DateTimeKind.Utc, entry.GetProperty("time").GetDateTime().Kind);
        Assert.Equal(5, entry.GetProperty("values").GetProperty("count").GetInt32());
    }

    [Fact]
    public void Failed_write_raises_LineLost_and_does_not_throw()
    {
        var lost = new List<string>();
        var log = new ProcessLog(new FullDisk(), journal: false, TimeProvider.System);
        log.LineLost += lost.Add;
        log.CreateLogger("host").LogInformation("stopping");
        Assert.Equal(["No space left on device"], lost);
    }

    [Fact]
    public async Task Stalled_output_blocks_no_caller_and_every_line_is_written_or_counted()
    {
        var output = new StalledWriter();
        var lost = 0;
        var queue = new LineQueue(output, _ => lost++);
        var filler = new string('x', 1024);

        await Task.Run(() => Enumerable.Range(0, 1000).ToList().ForEach(i => queue.Write($"{i} {filler}")))
            .WaitAsync(TimeSpan.FromMinutes(1));
        output.Reader.SetResult();
        queue.Flush(TimeSpan.FromMinutes(1));

        var written = output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.InRange(written.Length, 1, LineQueue.MaxBacklog / filler.Length);
        Assert.Equal(Enumerable.Range(0, 1000 - lost).Select(i => $"{i} {filler}"), written);
    }

    [Fact]
    public async Task Akka_log_events_are_written_with_the_actor_path()
    {
        var lines = new LineWriter("hello from the actor");
        var log = new ProcessLog(lines, journal: true, TimeProvider.System);
        var config = ConfigurationFactory.ParseString(
            "akka { loglevel = INFO, stdout-loglevel = OFF, loggers = [\"HaActors.Host.Logging.AkkaLogger, haactors\"] }");
        var system = ActorSystem.Create("log-test", BootstrapSetup.Create().WithConfig(config).And(new LoggingSetup(log)));
        system.ActorOf(Props.Create(() => new Greeter()), "greeter").Tell("hello");
        var line = await lines.Seen.WaitAsync(TimeSpan.FromSeconds(20));
        await system.Terminate();
        Assert.Equal("<6>greeter: hello from the actor", line);
    }

    private sealed class StalledWriter : StringWriter
    {
        public TaskCompletionSource Reader { get; } = new();

        public override void WriteLine(string? value)
        {
            Reader.Task.Wait();
            base.WriteLine(value);
        }
    }

    private sealed class Greeter : ReceiveActor
    {
        public Greeter() => Receive<string>(text => Context.GetLogger().Info("{0} from the actor", text));
    }

    /// <summary>Completes a task when a line that contains the marker is written.</summary>
    private sealed class LineWriter(string mark) : StringWriter
    {
        private readonly TaskCompletionSource<string> _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Seen => _seen.Task;

        public override void WriteLine(string? value)
        {
            if (value?.Contains(mark) == true)
                _seen.TrySetResult(value);
        }
    }
}
