using System.Text;
using FsCheck;
using FsCheck.Fluent;
using HaActors.Net.Wire.Hpack;

namespace HaActors.Net.Tests.Wire.Hpack;

[Trait("Tier", "Full")]
public sealed class HpackDynamicTableTests
{
    /// <summary>
    /// Compares the table with a plain list that follows RFC 7541 section 4 literally, while fields are added and the size changes.
    /// </summary>
    [Fact]
    public void Table_holds_the_newest_fields_that_fit() => Prop.ForAll<int>(seed =>
    {
        var (random, table, expected, size) = (new Random(seed), new HpackDynamicTable(), new List<(string Name, string Value)>(), 4096);
        for (var step = 0; step < 300; step++)
        {
            if (random.Next(50) == 0)
            {
                table.Resize(size = random.Next(10_000));
            }
            else
            {
                var field = (Name: Text(random, 40), Value: Text(random, random.Next(10) == 0 ? 5000 : 200));
                table.Add(Encoding.Latin1.GetBytes(field.Name), Encoding.Latin1.GetBytes(field.Value));
                expected.Insert(0, field);
                if (field.Name.Length + field.Value.Length + 32 > size)
                    expected.Clear();
            }

            while (expected.Sum(field => field.Name.Length + field.Value.Length + 32) > size)
                expected.RemoveAt(expected.Count - 1);
            Assert.Equal(expected, Enumerable.Range(0, table.Count).Select(age => Read(table, age)));
        }
    }).Check(Config.QuickThrowOnFailure.WithMaxTest(30));

    private static string Text(Random random, int maxLength) => new((char)random.Next('a', 'z'), random.Next(maxLength));

    private static (string Name, string Value) Read(HpackDynamicTable table, int age)
    {
        table.Read(age, out var name, out var value);
        return (Encoding.Latin1.GetString(name), Encoding.Latin1.GetString(value));
    }
}
