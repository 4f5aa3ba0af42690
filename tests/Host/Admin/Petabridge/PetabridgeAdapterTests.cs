using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Akka.Actor;
using Akka.Configuration;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Admin.Petabridge;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Admin.Management;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Petabridge;

public sealed class PetabridgeAdapterTests : IDisposable
{
    /// <summary>Members that appear in petabridge/petabridge.cmd-quickstart.</summary>
    private static readonly string[] PubliclyKnown =
    [
        ".ctor", "WithName", "WithDescription", "WithArgument", "WithSwitch", "IsMandatory", "Build", "get_Arguments", "Process",
        "Get", "RegisterCommandPalette", "Start",
    ];

    private readonly int _port = TestPorts.Next();
    private readonly ActorSystem _system;

    public PetabridgeAdapterTests() => _system = ActorSystem.Create(
        "petabridge-test", ConfigurationFactory.ParseString($"petabridge.cmd {{ host = \"127.0.0.1\", port = {_port} }}"));

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Adapter_calls_only_Petabridge_APIs_that_appear_in_the_public_quickstart()
    {
        using var image = new PEReader(File.OpenRead(typeof(PetabridgeAdapter).Assembly.Location));
        var metadata = image.GetMetadataReader();
        var used = from member in metadata.MemberReferences.Select(metadata.GetMemberReference)
                   where member.Parent.Kind == HandleKind.TypeReference
                   let type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent)
                   where metadata.StringComparer.StartsWith(type.Namespace, "Petabridge")
                   select metadata.GetString(member.Name);
        Assert.Contains("Process", used);
        Assert.Empty(used.Except(PubliclyKnown));
    }

    [Fact]
    public async Task Adapter_forwards_command_arguments_and_returns_progress_output_and_errors()
    {
        Start(TestPalette.Commands(), PbmLevel.Admin);
        Assert.Equal(new PbmResult(0, "hi!\n", ""), await PbmAsync("test", "echo", "-M", "hi", "-s", "!"));
        Assert.Equal(new PbmResult(0, "1\n2\n3\n", ""), await PbmAsync("test", "count"));
        Assert.Equal(new PbmResult(1, "", "no luck\n"), await PbmAsync("test", "fail"));
        Assert.Contains("needs -m VALUE", (await PbmAsync("test", "echo")).Error);
    }

    [Fact]
    public async Task Command_above_the_configured_access_level_is_rejected()
    {
        Start(Palettes.All.Concat(TestPalette.Commands()), PbmLevel.User);
        Assert.Equal(0, (await PbmAsync("test", "count")).Status);
        Assert.Contains("ha.admin.petabridge.level = deploy or admin", (await PbmAsync("node", "drain", "-node", "h1")).Error);
        Assert.Contains("ha.admin.petabridge.level = operator", (await PbmAsync("config", "show")).Error);
    }

    private void Start(IEnumerable<PbmCommand> commands, PbmLevel level)
    {
        Assert.SkipUnless(StandIns.IsEmbedded("Petabridge.Cmd.Host"), "the package's protocol needs Petabridge's own client");
        var console = new NodeConsole(_system.DeadLetters, TimeSpan.FromSeconds(1), TestReloader.Create());
        PetabridgeAdapter.Start(new ManagedNode(console, _system), commands, level);
    }

    private Task<PbmResult> PbmAsync(params string[] words) => PbmNode.PbmAtAsync($"127.0.0.1:{_port}", words);
}
