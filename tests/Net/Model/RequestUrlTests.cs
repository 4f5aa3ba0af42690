using System.Text.Json;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Model;

public sealed class RequestUrlTests
{
    [Theory]
    [InlineData("/up?token=secret", "/up")]
    [InlineData("https://ann:secret@hooks.test:8443/secret?key=secret", "https://hooks.test:8443")]
    [InlineData("smtp+starttls://ann:secret@mail.test:587", "smtp+starttls://mail.test:587")]
    [InlineData("*", "*")]
    [InlineData("", "")]
    public void Url_prints_without_its_secrets(string text, string shown) => Assert.Equal(shown, $"{new RequestUrl(text)}");

    [Fact]
    public void Check_prints_without_its_query() =>
        Assert.DoesNotContain("secret", $"{new HttpProbeSettings("GET", "/up?secret", null, [])}");

    // A worker of the previous release expects a string.
    [Fact]
    public void Url_is_sent_whole_as_a_string()
    {
        Assert.Equal("\"/verify?a\"", JsonSerializer.Serialize(new RequestUrl("/verify?a")));
        Assert.Equal("/verify?a", JsonSerializer.Deserialize<RequestUrl>("\"/verify?a\"").Text);
    }
}
