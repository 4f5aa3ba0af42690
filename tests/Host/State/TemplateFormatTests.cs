using System.Net;
using HaActors.Host.State;
using HaActors.Net.Names;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

public sealed class TemplateFormatTests
{
    [Fact]
    public async Task Server_created_from_a_server_template_keeps_its_address_after_a_restart()
    {
        using var files = new TempFiles();
        var path = files.Write("templates", "haactors-templates 1\ndamaged\t1\n");
        Assert.Equal("10.0.0.22", await SecondServerAsync(path, "10.0.0.21", "10.0.0.22", "10.0.0.23"));

        Assert.Equal("10.0.0.22", await SecondServerAsync(path, "10.0.0.22", "10.0.0.23"));
    }

    private static async Task<string?> SecondServerAsync(string path, params string[] addresses)
    {
        var names = new HostNames(_ => [.. addresses.Select(IPAddress.Parse)]);
        using var state = new StoredState(Path.GetDirectoryName(path), new NodeProblems(TimeProvider.System), NullLogger.Instance);
        state.Attach(names.Templates);
        var found = await names.FindAsync("app/2/5");
        return found.Address?.ToString();
    }
}
