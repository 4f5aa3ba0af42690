using System.Net;
using HaActors.Host.State;
using HaActors.Net.Names;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.State;

public sealed class TemplateFileTests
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
        var file = new TemplateFile(path, names.Templates);
        file.Load();
        var found = await names.FindAsync("app/2/5");
        file.Save();
        return found.Address?.ToString();
    }
}
