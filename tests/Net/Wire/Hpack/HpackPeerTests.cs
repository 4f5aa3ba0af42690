using System.Diagnostics;
using System.Text;
using HaActors.Net.Wire.Hpack;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Wire.Hpack;

/// <summary>
/// Random lists of fields between our codec and Python's, in both directions. Lines hold a block or the texts of its fields in hexadecimal.
/// </summary>
public sealed class HpackPeerTests
{
    private const string Package = "/usr/lib/python3/dist-packages/hpack/__init__.py";

    private const string Writer = """
        import random, sys
        from hpack import Encoder
        random.seed(int(sys.argv[1]))
        encoder = Encoder()
        names = [b":path", b":status", b"cookie", b"etag"] + [b"x-%d" % i for i in range(40)]
        def text():
            return bytes(random.choices(range(256) if random.random() < .2 else range(32, 127), k=int(random.paretovariate(.7)) % 700))
        values = [text() for _ in range(60)]
        for _ in range(3000):
            if random.random() < .02:
                encoder.header_table_size = random.randrange(4097)
            fields = [(random.choice(names), random.choice(values) if random.random() < .7 else text(), random.random() < .1) for _ in range(random.randrange(1, 12))]
            block = encoder.encode(fields, huffman=random.random() < .7)
            print(block.hex(), *[(name + b": " + value).hex() for name, value, _ in fields])
        """;

    private const string Reader = """
        import sys
        from hpack import Decoder
        decoder = Decoder(max_header_list_size=10**9)
        for line in sys.stdin:
            print(*[(name + b": " + value).hex() for name, value in decoder.decode(bytes.fromhex(line), raw=True)])
        """;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Codec_interoperates_with_python_hpack_in_both_directions(int seed)
    {
        Assert.SkipUnless(File.Exists(Package), "needs Debian package python3-hpack");
        var decoder = new HpackDecoder(4096);
        var (blocks, expected) = (new StringBuilder(), new StringBuilder());
        var lines = Run(Writer, seed.ToString(), "").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(3000, lines.Length);
        foreach (var line in lines)
        {
            var parts = line.Split(' ');
            var fields = parts[1..].Select(Text).ToArray();
            Assert.Equal(fields, FieldList.Of(decoder, Convert.FromHexString(parts[0])));
            blocks.AppendJoin("", fields.Select(Write)).Append('\n');
            expected.AppendJoin(' ', parts[1..]).Append('\n');
        }

        Assert.Equal(expected.ToString(), Run(Reader, "", blocks.ToString()));
    }

    private static string Text(string hexadecimal) => Encoding.Latin1.GetString(Convert.FromHexString(hexadecimal));

    private static string Write(string field)
    {
        var bytes = Encoding.Latin1.GetBytes(field);
        var end = bytes.AsSpan().IndexOf(": "u8);
        var target = new byte[bytes.Length + 12];
        Assert.True(HpackEncoder.TryWrite(bytes.AsSpan(0, end), bytes.AsSpan(end + 2), target, out var written));
        return Convert.ToHexStringLower(target.AsSpan(0, written));
    }

    private static string Run(string script, string argument, string input)
    {
        using var python = Process.Start(
            new ProcessStartInfo("/usr/bin/python3", ["-c", script, argument])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        var output = python.StandardOutput.ReadToEndAsync();
        python.StandardInput.Write(input);
        python.StandardInput.Close();
        var text = output.Result;
        python.WaitForExit();
        Assert.Equal(0, python.ExitCode);
        return text;
    }
}
