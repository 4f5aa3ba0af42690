using System.Text;
using HaActors.Host.Admin.Api;
using HaActors.Host.Admin.Management;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Admin.Api;

public sealed class RepeatedArgumentTests
{
    [Fact]
    public async Task Repeatable_argument_takes_an_array() =>
        Assert.Equal([("-publish", "/a"), ("-publish", "/b")], await ReadAsync("""{"publish": ["/a", "/b"]}"""));

    [Theory]
    [InlineData("""{"publish": ["/a", ""]}""")]
    [InlineData("""{"publish": [["/a"]]}""")]
    [InlineData("""{"file": ["/a"]}""")]
    public async Task Other_arrays_are_rejected(string body) => await Assert.ThrowsAsync<ApiException>(() => ReadAsync(body));

    private static Task<List<(string, string)>> ReadAsync(string body)
    {
        var request = new DefaultHttpContext().Request;
        request.Body = new MemoryStream(Encoding.UTF8.GetBytes(body));
        return new ApiOperation(Palettes.All.Single(command => $"{command}" == "config apply")).ReadSwitchesAsync(request);
    }
}
