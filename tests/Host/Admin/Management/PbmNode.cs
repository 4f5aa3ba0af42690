using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Pbm;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>A management server with an actor system, and helpers that run pbm against it.</summary>
internal sealed class PbmNode(ActorSystem system, PbmSettings settings, PbmServer server) : IAsyncDisposable
{
    public ActorSystem System => system;

    public PbmSettings Settings => settings;

    public int Port => settings.Endpoint!.Port;

    public string Address => $"127.0.0.1:{Port}";

    /// <param name="settings">The endpoint is replaced by a free port.</param>
    public static PbmNode Start(PbmCommand[] commands, PbmSettings? settings = null, string akka = "")
    {
        settings ??= new PbmSettings(null, "", "", PbmLevel.Admin, PbmLevel.Admin);
        settings = settings with { Endpoint = new IPEndPoint(IPAddress.Loopback, TestPorts.Next()) };
        var system = ActorSystem.Create("pbm-test", ConfigurationFactory.ParseString($"akka.loglevel = WARNING\n{akka}"));
        var server = new PbmServer(settings, commands);
        server.AttachNode(new ManagedNode(new NodeConsole(system.DeadLetters, TimeSpan.FromSeconds(1), TestReloader.Create()), system));
        return new PbmNode(system, settings, server);
    }

    public Task<PbmResult> PbmAsync(params string[] args) => PbmWithInputAsync("", args);

    public Task<PbmResult> PbmWithInputAsync(string input, params string[] args) => RunAsync(input, [Address, .. args]);

    /// <summary>Runs a command through a socket file or another address.</summary>
    public static Task<PbmResult> PbmAtAsync(string file, params string[] args) => RunAsync("", [file, .. args]);

    private static async Task<PbmResult> RunAsync(string input, string[] args)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var status = await PbmClient.RunAsync(args, new StringReader(input), output, error).WaitAsync(TimeSpan.FromSeconds(60));
        return new PbmResult(status, output.ToString(), error.ToString());
    }

    public async Task<Socket> ConnectAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port);
        return socket;
    }

    public async ValueTask DisposeAsync()
    {
        server.Dispose();
        await system.Terminate();
    }
}

internal sealed record PbmResult(int Status, string Output, string Error);

/// <summary>A palette with a command for each possible outcome. Only <c>count</c> is open to the user level.</summary>
internal static class TestPalette
{
    /// <param name="clientLeft">Completed when the client of a running <c>watch</c> disconnects.</param>
    public static PbmCommand[] Commands(TaskCompletionSource? clientLeft = null) =>
    [
        new("test", "echo", PbmLevel.Admin, "Repeats a message.",
            [
                new("message", "What to say.", "-m", "-M") { IsRequired = true },
                new("style", "How to say it.", "-s") { Values = ["plain", "loud"] },
            ],
            run => Task.FromResult(new CommandResult(true, run["message"] + (run["style"] == "plain" ? "" : run["style"])))),
        new("test", "count", PbmLevel.User, "Counts to three, in pieces.", [], run =>
        {
            Array.ForEach(["1", "2", "3"], run.Progress);
            return Task.FromResult(new CommandResult(true, ""));
        }),
        new("test", "fail", PbmLevel.Admin, "Fails.", [], _ => Task.FromResult(new CommandResult(false, "no luck"))),
        new("test", "throw", PbmLevel.Admin, "Throws.", [], _ => throw new InvalidOperationException("broken inside")),
        new("test", "watch", PbmLevel.Admin, "Runs until the client leaves.", [], async run =>
        {
            run.Progress("watching");
            await Task.Delay(Timeout.Infinite, run.Disconnected).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            clientLeft?.TrySetResult();
            return new CommandResult(true, "");
        }),
    ];
}
