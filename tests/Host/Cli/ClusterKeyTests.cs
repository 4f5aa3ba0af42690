using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Cli;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ClusterKeyTests : CommandTest
{
    private const string Known = "haactors-cluster-key-1:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";

    [Fact]
    public void Nodes_accept_only_peers_with_the_same_key()
    {
        var text = ClusterKey.GenerateFileText();
        var (one, other, otherKey) = (Open(text), Open(text), Open(ClusterKey.GenerateFileText()));
        Assert.Null(one.Validate(other.Certificate, IPAddress.Loopback));
        Assert.Contains("does not match the cluster key", one.Validate(otherKey.Certificate, IPAddress.Loopback));
    }

    [Fact]
    public async Task Both_ends_of_a_handshake_name_a_foreign_key()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var outbound = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await outbound.ConnectAsync(listener.LocalEndpoint);
        using var inbound = await listener.AcceptSocketAsync();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        Task[] handshakes =
        [
            Open(Known).AuthenticateAsServerAsync(inbound, IPAddress.Loopback, null, timeout.Token),
            Open(ClusterKey.GenerateFileText()).AuthenticateAsClientAsync(outbound, IPAddress.Loopback, timeout.Token),
        ];

        foreach (var handshake in handshakes)
            Assert.Contains("does not match the cluster key", (await Assert.ThrowsAsync<PeerRejectedException>(() => handshake)).Message);
    }

    /// <summary>
    /// All versions must derive the same certificate key. The expected value was computed by another program: HKDF-SHA256 (RFC 5869), then
    /// P-256.
    /// </summary>
    [Fact]
    public void Certificate_key_derived_from_a_known_cluster_key_matches_a_fixed_test_vector() => Assert.Equal(
        "3E3D7BED09880C50C4E624FFB3F5E5927E63CF4747C06170FA22689AD51DBAD3",
        Convert.ToHexString(SHA256.HashData(Open(Known).Certificate.PublicKey.ExportSubjectPublicKeyInfo())));

    [Theory]
    [InlineData("")]
    [InlineData("haactors-cluster-key-1:")]
    [InlineData("haactors-cluster-key-1:AAEC")]
    [InlineData("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8")]
    public void Malformed_key_is_rejected(string text) => Assert.Null(ClusterKey.Parse("x", text));

    [Fact]
    public void Key_generation_command_creates_an_owner_only_file_and_never_overwrites_it()
    {
        var file = Path.Combine(Path.GetDirectoryName(Files.Write("node.conf", TestConfig.Node))!, "cluster.key");
        Assert.Equal(ExitStatus.Success, HostCommands.Run(["cluster-key", file], Output, Errors));
        var text = File.ReadAllText(file);
        Assert.NotNull(ClusterKey.Parse(file, text));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));

        Assert.Equal(ExitStatus.StartFailed, HostCommands.Run(["cluster-key", file], Output, Errors));
        Assert.Contains("already exists", Errors.ToString());
        Assert.Equal(text, File.ReadAllText(file));
    }

    [Fact]
    public void Key_file_next_to_the_configuration_file_is_used_automatically()
    {
        var config = Files.Write("node.conf", TestConfig.Node);
        Assert.True(Read(config).Settings!.Cluster.IsUnauthenticated);
        var key = Files.Write("cluster.key", Known);
        Assert.Equal(key, Read(config).Settings!.Cluster.Key!.File);
    }

    [Fact]
    public void Corrupt_key_file_next_to_the_configuration_file_is_an_error()
    {
        Files.Write("cluster.key", "half a ke");
        var error = Assert.Single(Read(Files.Write("node.conf", TestConfig.Node)).Errors);
        Assert.Equal("ha.cluster.key", error.Path);
        Assert.Contains("must be a file created by `haactors cluster-key`", error.Rule);
    }

    [Fact]
    public void Configured_key_file_that_does_not_exist_is_an_error()
    {
        var error = TestConfig.ReadSingleError(TestConfig.Node + "ha.cluster.key = /nonexistent/cluster.key");
        Assert.Equal("ha.cluster.key", error.Path);
        Assert.Contains("must be a readable file", error.Rule);
    }

    private static PeerIdentity Open(string text) => ClusterKey.Parse("cluster.key", text)!.CreateIdentity();

    private static ConfigResult Read(string file) => new HaConfigReader(TestConfig.Machine, "h1").ReadFile(file, revision: 1);
}
