using HaActors.Lab.Network;
using HaActors.Lab.Overload;
using HaActors.Lab.Scenarios;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>
/// Floods a node with clients. A node with no file descriptor left for a new thread would crash and lose its addresses. The clients run in
/// this process, so the test runs alone: libraries used by other tests cannot handle descriptors above 1023.
/// </summary>
[Collection(LabCollection.Name)]
public sealed class CrowdTests
{
    [Fact]
    public void Node_keeps_its_vip_when_there_are_more_clients_than_file_descriptors()
    {
        using var lab = LabFixture.CreateLab();
        LabNetwork.Create(DescriptorExhaustionTrial.Hosts);

        Assert.InRange(
            new DescriptorExhaustionTrial(Programs.Folder, descriptors: 1024).Run(clients: 1500, TimeSpan.FromSeconds(3)),
            TimeSpan.Zero,
            TimeSpan.FromSeconds(30));
    }

    [Fact]
    public void Node_with_512_MB_serves_clients_while_5000_others_hold_unfinished_heads()
    {
        using var lab = LabFixture.CreateLab();
        LabNetwork.Create(OverloadTrial.Hosts);
        using var authority = new TestCa();
        var issued = authority.Issue("localhost");
        File.AppendAllText(issued.Certificate, $"\n{File.ReadAllText(issued.Key)}");

        var status = new OverloadTrial(Programs.Folder, issued.Certificate, _ => { }).Run(5000, [(ClientProtocol.Http2, StallPoint.Head)]);

        Assert.Contains("the proxy is at its budget", status);
    }
}
