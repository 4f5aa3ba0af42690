using System.Net;
using System.Text;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Tests.Log;

public sealed class RecordMaskerTests
{
    [Fact]
    public void Addresses_in_request_values_are_masked_and_other_words_stay()
    {
        var text = "\n\n\n\n192.0.2.7\n1password.example\n10.0.0.1"u8;
        var record = new SessionRecord
        {
            Client = new SocketName(IPEndPoint.Parse("192.0.2.7:1")),
            Format = LogFormat.Parse("%[var(client)] %[host] %user"),
            Http = new HttpRecord { DetailsLength = text.Length },
        };

        var masked = new RecordMasker(new AddressMask(24, 48)).Apply(ref record, text);

        Assert.Equal("\n\n\n\n192.0.2.0\n1password.example\n10.0.0.1", Encoding.ASCII.GetString(masked));
    }
}
