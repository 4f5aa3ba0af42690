using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>A test cannot cut the power, so it traces the system calls with which AtomicFile writes a backup.</summary>
[Trait("Tier", "Gate")]
public sealed class DurableWriteTests
{
    [Fact]
    public void Content_is_flushed_before_the_rename_and_the_folder_after_it()
    {
        Needs.Program("strace", "strace");
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        var folder = Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, "durable")).FullName;
        File.WriteAllText($"{folder}/node.conf", """ha.sites.":8080".respond = 204""");
        Directory.CreateDirectory($"{folder}/state");

        var (status, _, error) = Programs.RunIn(
            "a", "strace", "-f", "-y", "--seccomp-bpf", "-o", $"{folder}/calls", "-e", "trace=/^(p?write|fsync|rename)",
            Programs.Find("haactors"), "backup", $"{folder}/saved", "--config", $"{folder}/node.conf", "--state", $"{folder}/state");

        Assert.True(status == 0, error);
        var calls = File.ReadLines($"{folder}/calls").Where(call => call.Contains("saved.new") || call.Contains("/durable>"));
        Assert.Collection(
            calls.SkipWhile(call => call.Contains("write")),
            call => Assert.Matches(@"fsync\(.*/saved\.new>", call),
            call => Assert.Matches(@"rename.*/saved\.new"".*/saved""", call),
            call => Assert.Matches(@"fsync\(.*/durable>", call));
    }
}
