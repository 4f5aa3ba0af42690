using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Proxy.Lmtp;

namespace HaActors.Proxy.Tests.Lmtp;

public sealed class LmtpSyntaxTests
{
    [Theory]
    [InlineData("RCPT TO:<Bob+news+more@Example.com> ORCPT=rfc822;x@y", "Bob@Example.com")]
    [InlineData("rcpt to: <+bob@example.com>", "+bob@example.com")]
    [InlineData("RCPT TO:<@relay.example.net:bob@example.com>", "bob@example.com")]
    [InlineData("RCPT TO:<\"bob \\\"b+x\"@example.com>", "bob \"b@example.com")]
    [InlineData("RCPT TO:<bob-x>", "bob")]
    [InlineData("RCPT TO:<bob@my-example.com>", "bob@my-example.com")]
    [InlineData("RCPT TO:", "")]
    public void Recipient_is_routed_by_its_address_without_the_tag(string line, string user)
    {
        var command = LmtpCommand.Read(Encoding.UTF8.GetBytes($"{line}\r\n"));

        Assert.Equal(LmtpVerb.Recipient, command.Verb);
        Assert.Equal(user, Encoding.UTF8.GetString(MailPath.GetUser(command.Argument, "+-", new byte[UserName.MaxLength])));
    }

    [Theory]
    [InlineData("250\r\n", 5)]
    [InlineData("550-a\r\n550 b\r\n250 c\r\n", 14)]
    [InlineData("250-a\r\n", 0)]
    [InlineData("250-a\r\n550 b\r\n", -1)]
    [InlineData("250 a\n", -1)]
    [InlineData("2500 a\r\n", -1)]
    [InlineData("* OK ready\r\n", -1)]
    public void Reply_ends_with_its_last_line_unless_it_is_malformed(string text, int length) =>
        Assert.Equal(length, LmtpReply.Read(Encoding.UTF8.GetBytes(text)).Length);
}
