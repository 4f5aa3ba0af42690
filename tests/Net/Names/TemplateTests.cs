using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Names;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Names;

public sealed class TemplateTests
{
    [Theory]
    [InlineData("22 23 24", "- 22 23 24 -")]
    [InlineData("20 21 22 23 24", "21 22 23 24 20")]
    [InlineData("19 20 22 23 24", "20 22 23 24 19")]
    [InlineData("1 2 3 22 23 24", "2 22 23 24 1")]
    public void Servers_keep_their_addresses_when_others_join_or_leave(string found, string expected)
    {
        var node = new Node(startedAt: 1);
        Assert.Equal("21 22 23 24 -", node.Resolve("21 22 23 24"));

        Assert.Equal(expected, node.Resolve(found));
    }

    [Fact]
    public void Address_that_reappears_in_DNS_is_assigned_to_its_previous_server()
    {
        var node = new Node(startedAt: 1);
        node.Resolve("21 22 23");
        node.Resolve("23");

        Assert.Equal("- 22 23 - -", node.Resolve("22 23"));
    }

    [Fact]
    public void Servers_keep_their_addresses_when_the_server_template_is_resized()
    {
        var node = new Node(startedAt: 1);
        node.Resolve("21 22 23");

        Assert.Equal("- 22 23", node.Resolve("22 23", size: 3));
    }

    [Fact]
    public void Node_that_starts_later_adopts_the_address_assignment_of_its_peer()
    {
        var (first, late) = (new Node(startedAt: 1), new Node(startedAt: 2));
        first.Resolve("21 22 23");
        first.Resolve("22 23");
        Assert.Equal("22 23 - - -", late.Resolve("22 23"));

        Exchange(first, late);

        Assert.Equal(("- 22 23 - -", "- 22 23 - -"), (first.Servers(), late.Servers()));
    }

    [Fact]
    public void Nodes_with_different_DNS_results_keep_their_own_assignments_without_endless_updates()
    {
        var (one, other) = (new Node(startedAt: 1), new Node(startedAt: 2));
        one.Resolve("21 22");
        other.Resolve("31 32");
        Exchange(one, other);
        var changes = 0;
        one.Registry.Changed += _ => changes++;
        other.Registry.Changed += _ => changes++;

        Assert.Equal(("21 22 - - -", "31 32 - - -"), (one.Servers(), other.Servers()));
        Exchange(one, other);
        Assert.Equal(0, changes);
    }

    private static void Exchange(Node one, Node other)
    {
        var (fromOne, fromOther) = (one.Registry.GetUsedAssignments().Single(), other.Registry.GetUsedAssignments().Single());
        one.Registry.Merge(fromOther);
        other.Registry.Merge(fromOne);
    }

    /// <summary>Addresses are written as their last octet.</summary>
    private sealed class Node(long startedAt)
    {
        private ImmutableArray<IPAddress> _found;

        public TemplateRegistry Registry { get; } = new(new ManualClock { Elapsed = TimeSpan.FromSeconds(startedAt) });

        public string Resolve(string found, int size = 5)
        {
            _found = [.. found.Split(' ').Select(octet => IPAddress.Parse($"10.0.0.{octet}"))];
            return Servers(size);
        }

        public string Servers(int size = 5) => string.Join(
            ' ', Enumerable.Range(1, size).Select(place => Registry.AddressOf("app", place, size, () => _found)?.ToString()[7..] ?? "-"));
    }
}
