using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

/// <summary>Robustness checks that every codec must pass.</summary>
internal static class CodecAssert
{
    public delegate DropReason Reader(ReadOnlySpan<byte> frame);

    /// <summary>Asserts that a valid frame, truncated at any length, is dropped as a short frame.</summary>
    public static void RejectsTruncation(byte[] good, Reader read)
    {
        for (var length = 0; length < good.Length; length++)
            Assert.Equal(DropReason.ShortFrame, read(good.AsSpan(0, length)));
    }

    /// <summary>
    /// Asserts that a million random frames never throw and are accepted only as often as a 16-bit checksum matches by chance. Each starts
    /// with a varying prefix of a valid frame, so that later validation steps also see random data.
    /// </summary>
    public static void SurvivesRandomBytes(byte[] good, Reader read)
    {
        const int Frames = 1_000_000;
        const int Steps = 7;
        var passed = 0;
        var random = new Random(112);
        var frame = new byte[good.Length + 60];
        for (var i = 0; i < Frames; i++)
        {
            random.NextBytes(frame);
            good.AsSpan(0, i % Steps * good.Length / (Steps + 1)).CopyTo(frame);
            if (read(frame.AsSpan(0, i % frame.Length)) == DropReason.None)
                passed++;
        }

        Assert.InRange(passed, 0, Frames / ushort.MaxValue);
    }

    /// <summary>Asserts that flipping any bit from the offset on makes the frame invalid.</summary>
    public static void RejectsBitFlips(byte[] good, int offset, Reader read)
    {
        for (var bit = offset * 8; bit < good.Length * 8; bit++)
        {
            byte[] frame = [.. good];
            frame[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.NotEqual(DropReason.None, read(frame));
        }
    }
}
