using HaActors.Lab.Network;
using HaActors.Lab.Scenarios;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>
/// Floods a node with clients. A node with no file descriptor left for a new thread would crash and lose its addresses. The clients run in
/// this process, so the test runs alone: libraries used by other tests cannot handle descriptors above 1023.
/// </summary>
[Collection(LabCollection.Name)]
public sealed class CrowdTests
{
    [SkippableFact]
    public void Node_keeps_its_vip_when_there_are_more_clients_than_file_descriptors()
    {
        using var lab = LabFixture.CreateLab();
        LabNetwork.Create(DescriptorExhaustionTrial.Hosts);

        Assert.InRange(
            new DescriptorExhaustionTrial(Programs.Folder, descriptors: 1024).Run(clients: 1500, TimeSpan.FromSeconds(3)),
            TimeSpan.Zero,
            TimeSpan.FromSeconds(30));
    }
}
