using HaActors.Host.Commands;

namespace HaActors.Host.Tests.Commands;

public sealed class ViewerTextTests
{
    [Theory]
    [InlineData("h2 is drained, by alice from 192.0.2.7", "h2 is drained, by an operator")]
    [InlineData("""{"a":"by h1","b":"x, by token ci from 2001:db8::7; y"}""", """{"a":"by h1","b":"x, by an operator; y"}""")]
    [InlineData("replaced by s2, by ann lee from ::1", "replaced by s2, by an operator")]
    [InlineData("a change by pbm (alice) failed and was rolled back", "a change by an operator failed and was rolled back")]
    [InlineData("revision 3, which pbm (alice) applied on h1", "revision 3, which an operator applied on h1")]
    [InlineData("h3 joined from 192.0.2.7:4053, by pbm", "h3 joined from 192.0.2.7:4053, by pbm")]
    public void Issuer_with_an_account_or_address_is_hidden(string text, string shown) => Assert.Equal(shown, ViewerText.Hide(text));

    [Fact]
    public void Rule_in_an_event_of_the_previous_release_is_hidden() => Assert.Equal(
        """{"text":"a client is over the limit login","node":"h1"}""",
        ViewerText.Hide("""{"text":"a client is over the limit login, 5 requests if path \"/a\": ban 1h","node":"h1"}"""));
}
