using System.Collections.Concurrent;
using System.Text.Json;
using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Admin.Api;

/// <summary>The real admin listeners and reloader in front of a simulated guardian. Each token is named after its level.</summary>
internal sealed class AdminNode : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("admin-test", "akka.loglevel = WARNING");
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero });
    private readonly AdminEndpoints _endpoints;

    public AdminNode()
    {
        var (file, intent) = (WriteConfig(""), new IntentHolder());
        Reloader = new Reloader(ConfigSource.FromFile(file), TestConfig.File(file), () => TestConfig.Machine)
        {
            Apply = _ => Task.FromResult(new GuardianMessages.Reconfigured(null)),
        };
        _endpoints = new AdminEndpoints(Reloader, intent, new EventTally(), NullLoggerFactory.Instance);
        Reloader.ConfigureAdmin = _endpoints.Configure;
        Assert.Null(_endpoints.Configure(Reloader.Current.Admin));
        var guardian = _system.ActorOf(Props.Create<Guardian>(intent, Commands));
        _endpoints.AttachNode(new ManagedNode(new NodeConsole(guardian, TimeSpan.FromSeconds(30), Reloader), _system));
    }

    public TempFiles Files { get; } = new();

    public Reloader Reloader { get; }

    public int HttpPort { get; } = TestPorts.Next();

    public int PbmPort { get; } = TestPorts.Next();

    public string PbmSocket => Path.Combine(Files.Folder, "pbm.sock");

    /// <summary>The changes that reached the guardian.</summary>
    public ConcurrentQueue<object> Commands { get; } = [];

    public static string SecretOf(string token) => $"{token}-0123456789abcdefghij";

    public string WriteConfig(string more) => Files.Write("node.conf", $$"""
        {{TestConfig.Node}}
        ha.admin.pbm { port = {{PbmPort}}, socket = "{{PbmSocket}}" }
        ha.admin.http.bind = "127.0.0.1:{{HttpPort}}"
        ha.admin.http.tokens {
          user { secret = {{SecretOf("user")}}, level = user }
          operator { secret = {{SecretOf("operator")}}, level = operator }
          admin { secret = {{SecretOf("admin")}}, level = admin }
        }
        {{more}}
        """);

    public Task<CommandResult> ReloadAsync(string more)
    {
        WriteConfig(more);
        return Reloader.ReloadAsync();
    }

    /// <param name="line">The method, the path and optionally a body, separated by spaces.</param>
    public async Task<HttpResponseMessage> SendAsync(
        string line, string? token = "admin", int? port = null, params (string, string)[] headers)
    {
        var parts = line.Split(' ', 3);
        using var request = new HttpRequestMessage(HttpMethod.Parse(parts[0]), $"http://127.0.0.1:{port ?? HttpPort}{parts[1]}");
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        request.Headers.Authorization = token is null ? null : new("Bearer", SecretOf(token));
        foreach (var (name, value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        return await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async Task<int> StatusAsync(string line, string? token = "admin", int? port = null, params (string, string)[] headers)
    {
        using var response = await SendAsync(line, token, port, headers);
        return (int)response.StatusCode;
    }

    public async Task<JsonElement> JsonAsync(string line)
    {
        using var response = await SendAsync(line);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _endpoints.DisposeAsync();
        await _system.Terminate();
        Files.Dispose();
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(IntentHolder intent, ConcurrentQueue<object> commands)
        {
            List<EventMessages.EventRow> events = [];
            Receive<EventMessages.CommandExecuted>(done => events.Add(new("", "h1", "order", done.Subject, done.Text, null)));
            Receive<EventMessages.GetEvents>(get =>
                Sender.Tell(new EventMessages.EventTable([.. events.Skip((int)get.After)], events.Count)));
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])));
            Receive<AdminMessages.WhatIf>(_ => Sender.Tell(new AdminMessages.WhatIfTable([], null)));
            Receive<AdminMessages.GetNodes>(_ => Sender.Tell(new AdminMessages.NodeTable([])));
            Receive<AdminMessages.GetVips>(_ => Sender.Tell(new Status.Failure(new RejoiningException("rejoining"))));
            Receive<AdminMessages.MoveVip>(_ => Sender.Tell(new AdminMessages.ChangeResult(false, "no such VIP")));
            Receive<DiagnosisMessages.GetFailures>(_ => Sender.Tell(new DiagnosisMessages.FailureGroups([Fail("db"), Fail("other")])));
            Receive<CacheMessages.Purge>(_ => Sender.Tell(new AdminMessages.ChangeResult(true, "purged")));
            Receive<NameMessages.ChangeNames>(command =>
            {
                commands.Enqueue(command);
                Sender.Tell(new AdminMessages.ChangeResult(true, command.Reply));
            });
            Receive<IIntentQuery>(command =>
            {
                commands.Enqueue(command);
                var key = new IntentKey(IntentKey.Drain, $"h{commands.Count}");
                intent.Current = intent.Current.Merge([IntentEntry.CreateNext(null, key, OperatorIntent.Drained, 1, "h1")]);
                Sender.Tell(new AdminMessages.ChangeResult(true, "done"));
            });
        }

        private static FailureGroup Fail(string backend) => new("h1", new("www", backend, "s1", 502, "reset"), "", 1, [new(0, "", "")]);
    }
}
