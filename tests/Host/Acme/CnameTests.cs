namespace HaActors.Host.Tests.Acme;

public sealed class CnameTests : AcmeTest
{
    private const string Name = $"_acme-challenge.{FakeCa.Name}.";

    private string Calls => $"{Files.Folder}/calls";

    [Theory]
    [InlineData("on", "A.Acme.test.", "end.acme.test.")]
    [InlineData("on", null, Name)]
    [InlineData("off", "a.acme.test.", Name)]
    public async Task Program_gets_the_end_of_the_chain_only_with_the_option(string option, string? target, string expected)
    {
        var targets = new Dictionary<string, string?> { [Name] = target, ["a.acme.test."] = "end.acme.test." };

        await OrderAsync(option, name => targets.Remove(name, out var next) ? next : null);

        Assert.NotNull(Issued);
        Assert.Equal([$"present {expected}", $"cleanup {expected}"], File.ReadAllLines(Calls));
    }

    [Theory]
    [InlineData(Name, "is a loop")]
    [InlineData("-f.test.", "has characters other than")]
    [InlineData(null, "did not respond")]
    public async Task Chain_that_cannot_be_followed_fails_the_order_and_runs_no_program(string? target, string reason)
    {
        await OrderAsync("on", _ => target ?? throw new IOException("192.0.2.53 did not respond"));

        Assert.Null(Issued);
        Assert.Matches($"cannot follow the CNAME at {Name.TrimEnd('.')}: .*{reason}", Node.Table.RenewalOf(Id)?.Error ?? "");
        Assert.False(File.Exists(Calls));
    }

    private Task OrderAsync(string option, Func<string, string?> findTarget)
    {
        var script = Files.Write("dns", $"echo $1 $2 >> {Calls}");
        Settings = Configure($"dns-program = [/bin/sh, \"{script}\"], dns-wait = 0s, dns-follow-cname = {option}");
        Node = Node with { FindCname = (name, _) => Task.FromResult(findTarget(name)) };
        return RenewAsync();
    }
}
