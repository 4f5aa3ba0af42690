namespace HaActors.Lab.Tests;

public sealed class SocketFileTests
{
    private const string Host = "a";

    [Fact]
    public void Pbm_command_line_client_connects_to_the_local_node_if_no_address_is_given()
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        var config = Path.GetTempFileName();
        // With the TCP port disabled, the socket file is the only way to connect.
        File.WriteAllText(config, "ha.node { name = a, interface = eth0, address = 10.77.0.11 }, ha.admin.pbm.host = \"\"\n");

        // `ip netns exec` creates a mount namespace, so the folder is private to this node.
        var (status, output, error) = Programs.RunIn(Host, "sh", "-c", $$"""
            mount -t tmpfs -o mode=755 tmpfs /run
            {{Programs.Find("haactors")}} node --config {{config}} >/dev/null & node=$!
            for look in $(seq 300); do [ -S /run/haactors/pbm.sock ] && break; sleep 0.2; done
            {{Programs.Find("pbm")}} config show; shown=$?
            kill $node; wait $node
            exit $shown
            """);

        File.Delete(config);
        Assert.True(status == 0, error);
        Assert.Contains("ha.node.name", output);
    }
}
