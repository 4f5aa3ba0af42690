using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Native.Sandbox;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>A message to the standby broker. The first one carries the two sockets of <see cref="ResourceBroker.ForStandby"/>.</summary>
/// <param name="Build">See <see cref="BrokerProgram.Build"/>.</param>
internal sealed partial record StandbyUpdate(Guid Build, BrokerGrants Grants)
{
    public static StandbyUpdate FromJson(byte[] json) => JsonSerializer.Deserialize(json, UpdateJson.Default.StandbyUpdate)!;

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, UpdateJson.Default.StandbyUpdate);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(StandbyUpdate))]
    private sealed partial class UpdateJson : JsonSerializerContext;
}

/// <summary><c>haactors broker</c>: the process of <see cref="StandbyBroker"/>. It runs until its standard input closes.</summary>
internal static class BrokerProgram
{
    public const string Subcommand = "broker";

    private const int Input = 0, Control = 3;
    private const int Failed = 1;

    // Longer than an upgrade may take. The limit applies if the next program is of a release that has no standby broker.
    private const long UpgradeNanoseconds = 120_000_000_000;

    /// <summary>Identifies this build. The program's files may have been replaced since the node started.</summary>
    public static Guid Build => typeof(BrokerProgram).Module.ModuleVersionId;

    /// <returns>The exit status.</returns>
    public static int Run()
    {
        SignalDisposition.Ignore(
            SignalDisposition.Hangup, SignalDisposition.Interrupt, SignalDisposition.User1, SignalDisposition.Terminate);
        Credentials.Rename("haactors-broker"u8);
        Credentials.HideMemory();
        var channel = new ControlChannel(Control);
        List<int> sockets = [];
        if (Receive(channel, sockets) is not { } update || update.Build != Build || sockets is not [var queue, var node])
        {
            FileDescriptor.WriteAll(2, "only a running haactors node of the same version can start the broker\n"u8);
            return Failed;
        }

        var broker = new ResourceBroker([queue], TimeProvider.System) { NodeQueue = node };
        broker.Grants.Set("", update.Grants);
        broker.Start();
        var poll = new PollSet(Input, Control);
        for (poll.Wait(-1); !poll.IsReady(0); poll.Wait(-1))
        {
            if (!poll.IsReady(1))
                continue;
            if (Receive(channel, null) is not { } next)
                break;
            broker.Grants.Set("", next.Grants);
        }

        // The control socket closes when the node executes its next program, which closes the input once it serves the queue.
        new PollSet(Input).Wait(UpgradeNanoseconds);
        broker.Pause();
        return 0;
    }

    private static StandbyUpdate? Receive(ControlChannel channel, List<int>? descriptors)
    {
        try
        {
            return StandbyUpdate.FromJson(channel.Receive(int.MaxValue, descriptors));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
