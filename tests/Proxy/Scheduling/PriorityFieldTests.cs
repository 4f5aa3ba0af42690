using System.Text;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Tests.Scheduling;

public sealed class PriorityFieldTests
{
    [Theory]
    [InlineData("", 3, false)]
    [InlineData("i", 3, true)]
    [InlineData("u=0", 0, false)]
    [InlineData("u=7, i", 7, true)]
    [InlineData("i=?1,u=1", 1, true)]
    [InlineData("u=1, i, u=5, i=?0", 5, false)]
    [InlineData("u=8, i", 3, true)]
    [InlineData("u=-1, i=1", 3, false)]
    [InlineData("u=1.5", 3, false)]
    [InlineData("u=2;a=b; c, x=\"\\\", u=6\", y=(1 a;b), z=:YQ==:", 2, false)]
    public void Valid_field_gives_its_known_parameters(string text, byte urgency, bool isIncremental) =>
        Assert.Equal(new Priority(urgency, isIncremental), PriorityField.Parse(Encoding.ASCII.GetBytes(text)));

    [Theory]
    [InlineData("u=")]
    [InlineData("U=1")]
    [InlineData("u = 1")]
    [InlineData("u=1,")]
    [InlineData("u=1 i")]
    [InlineData("u=1x")]
    [InlineData("u=1, i=?2")]
    [InlineData("u=1, x=\"a\\")]
    [InlineData("u=1, x=(a")]
    [InlineData("u=1;")]
    public void Malformed_field_is_ignored(string text) => Assert.Null(PriorityField.Parse(Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void Lines_form_one_field()
    {
        var field = default(PriorityField);
        field.AddLine("u=1"u8);
        field.AddLine("i"u8);
        Assert.Equal(new Priority(1, IsIncremental: true), field.Value);
        field.AddLine("="u8);
        Assert.Null(field.Value);
    }

    [Fact]
    public void Random_text_never_throws_or_exceeds_the_range()
    {
        var random = new Random(1);
        for (var i = 0; i < 50_000; i++)
            Assert.False(PriorityField.Parse(random.GetItems("uui==,; \"\\()?:019-."u8, i % 12))?.Urgency > Priority.MaxUrgency);
    }
}
