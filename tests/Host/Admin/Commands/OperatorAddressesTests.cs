using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Tests.Admin.Commands;

public sealed class OperatorAddressesTests
{
    [Theory]
    [InlineData("h2 is drained, by alice from 192.0.2.7", "h2 is drained, by an operator")]
    [InlineData("""{"a":"by h1","b":"x, by token ci from 2001:db8::7; y"}""", """{"a":"by h1","b":"x, by an operator; y"}""")]
    [InlineData("replaced by s2, by ann lee from ::1", "replaced by s2, by an operator")]
    [InlineData("h3 joined from 192.0.2.7:4053, by pbm", "h3 joined from 192.0.2.7:4053, by pbm")]
    public void Issuer_with_an_address_is_hidden(string text, string shown) => Assert.Equal(shown, OperatorAddresses.Hide(text));
}
