using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Waiting;

/// <summary>
/// Issues, reads and verifies the passes of one site. The ticket keys sign them, because the worker has those anyway, and they outlast
/// reloads, upgrades and failovers. Allocates nothing.
/// </summary>
internal sealed class PassCookie
{
    /// <summary>The lifetime of a redirect pass, which is valid for only one URL.</summary>
    public const int RedirectSeconds = 10;

    private const int LifetimeSeconds = (int)(WaitingPass.Lifetime / 1000);
    private const int TextLength = 43;

    private readonly byte[] _site;
    private readonly byte[] _name;
    private readonly byte[] _redirectName;

    public PassCookie(string site)
    {
        _site = SHA256.HashData(Encoding.UTF8.GetBytes(site));
        // A browser sends a cookie to all ports of a host, and each port may be another site.
        _name = [.. Prefix, .. Encoding.ASCII.GetBytes(Convert.ToHexStringLower(_site, 0, 4))];
        _redirectName = [.. _name, .. "-next"u8];
    }

    /// <summary>The start of the cookie's name at every site.</summary>
    public static ReadOnlySpan<byte> Prefix => "ha-pass-"u8;

    // Contains the version of the format. No session ticket begins with it, so a signature is valid for only one of the two uses.
    private static ReadOnlySpan<byte> Label => "waiting room pass 1"u8;

    /// <summary>Removes all passes from a request. Returns a visit with those of this site, without verifying them.</summary>
    public WaitingVisit Take(RequestHead head, Span<byte> bytes)
    {
        var visit = default(WaitingVisit);
        var fields = head.Fields;
        for (var i = 0; i < fields.Length; i++)
        {
            ref var field = ref fields[i];
            if (field.Name != FieldName.Cookie || head.GetValue(bytes, field).IndexOf(Prefix) < 0)
                continue;
            var formerEnd = field.End;
            TakeFromField(ref field, bytes, ref visit);
            CloseGap(fields[(i + 1)..], bytes[..head.Length], field.End, formerEnd);
        }

        return visit;
    }

    /// <param name="now">Unix milliseconds. The clock of the issuing node may be ahead.</param>
    public bool IsValid(in WaitingPass pass, TicketKeyRing keys, long now) =>
        pass.IssuedAt > now - WaitingPass.Lifetime && pass.IssuedAt < now + WaitingPass.Lifetime && IsSigned(pass, keys, target: default);

    /// <summary>Like <see cref="IsValid"/>, for a redirect pass.</summary>
    /// <param name="target">See <see cref="RedirectTarget"/>.</param>
    public bool IsValidFor(ulong target, in WaitingPass pass, TicketKeyRing keys, long now) =>
        pass.IssuedAt > now - (RedirectSeconds * 1000) && pass.IssuedAt < now + (RedirectSeconds * 1000)
        && IsSigned(pass, keys, AsBytes(target));

    /// <summary>Signs a pass, and writes the header that gives it to a browser.</summary>
    public void WriteSetCookie(scoped ref HeadWriter writer, TicketKey key, WaitingPass pass, bool isSecure) =>
        Write(ref writer, _name, Sign(pass, key, target: default), LifetimeSeconds, isSecure);

    /// <summary>Like <see cref="WriteSetCookie"/>, for a redirect pass.</summary>
    public void WriteSetCookieFor(ulong target, scoped ref HeadWriter writer, TicketKey key, WaitingPass pass, bool isSecure) =>
        Write(ref writer, _redirectName, Sign(pass, key, AsBytes(target)), RedirectSeconds, isSecure);

    private static void Write(scoped ref HeadWriter writer, byte[] name, WaitingPass pass, int seconds, bool isSecure)
    {
        Span<byte> text = stackalloc byte[TextLength];
        Base64Url.EncodeToUtf8(AsBytes(pass), text);
        writer.Add("Set-Cookie: "u8);
        writer.Add(name);
        writer.Add((byte)'=');
        writer.Add(text);
        writer.Add("; Max-Age="u8);
        writer.Add(seconds);
        writer.Add(isSecure ? "; Path=/; HttpOnly; SameSite=Lax; Secure\r\n"u8 : "; Path=/; HttpOnly; SameSite=Lax\r\n"u8);
    }

    private static ReadOnlySpan<byte> AsBytes<T>(in T value)
        where T : struct => MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value));

    private static WaitingPass Parse(ReadOnlySpan<byte> text)
    {
        Span<byte> bytes = stackalloc byte[Unsafe.SizeOf<WaitingPass>()];
        var isComplete = Base64Url.DecodeFromUtf8(text, bytes, out _, out var length) == OperationStatus.Done && length == bytes.Length;
        return isComplete ? MemoryMarshal.Read<WaitingPass>(bytes) : default;
    }

    /// <summary>Moves the later lines up, because a replay of the request parses the text again.</summary>
    private static void CloseGap(Span<HeadField> later, Span<byte> text, int start, int end)
    {
        text[end..].CopyTo(text[start..]);
        var gap = end - start;
        foreach (ref var field in later)
        {
            field.Start -= gap;
            field.ValueStart -= gap;
            field.End -= gap;
        }
    }

    /// <summary>Shortens the field in place. The other cookies keep their bytes.</summary>
    private void TakeFromField(ref HeadField field, Span<byte> bytes, ref WaitingVisit visit)
    {
        var value = bytes.Slice(field.ValueStart, field.ValueLength);
        var kept = 0;
        for (var start = 0; start < value.Length;)
        {
            var separator = value[start..].IndexOf((byte)';');
            var item = separator < 0 ? value[start..] : value.Slice(start, separator + 1);
            start += item.Length;
            var pair = HeadSyntax.Trim(item).TrimEnd((byte)';');
            if (Cookies.IsNamed(pair, _name))
                visit.Pass = Parse(pair[(_name.Length + 1)..]);
            else if (Cookies.IsNamed(pair, _redirectName))
                visit.RedirectPass = Parse(pair[(_redirectName.Length + 1)..]);
            if (pair.StartsWith(Prefix))
                continue;
            item.CopyTo(value[kept..]);
            kept += item.Length;
        }

        var rest = ((ReadOnlySpan<byte>)value[..kept]).Trim("; \t"u8);
        rest.CopyTo(value);
        field.ValueLength = rest.Length;
        field.End = field.ValueStart + rest.Length + 2;
        "\r\n"u8.CopyTo(bytes[(field.End - 2)..]);
        if (!rest.IsEmpty)
            return;
        field.NameLength = 0;
        field.Dropped = field.Removed = true;
    }

    private bool IsSigned(in WaitingPass pass, TicketKeyRing keys, ReadOnlySpan<byte> target)
    {
        if (keys.Find(AsBytes(pass.KeyName)) is not { } key)
            return false;
        var expected = Sign(pass, key, target);
        return CryptographicOperations.FixedTimeEquals(AsBytes(pass), AsBytes(expected));
    }

    /// <param name="target">Empty except for a redirect pass, so that neither kind is valid as the other.</param>
    private WaitingPass Sign(WaitingPass pass, TicketKey key, ReadOnlySpan<byte> target)
    {
        pass.KeyName = MemoryMarshal.Read<uint>(key.Name);
        Span<byte> message = stackalloc byte[Label.Length + SHA256.HashSizeInBytes + WaitingPass.SignedLength + target.Length];
        var writer = new HeadWriter(message);
        writer.Add(Label);
        writer.Add(_site);
        writer.Add(AsBytes(pass)[..WaitingPass.SignedLength]);
        writer.Add(target);
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key.MacKey, message, signature);
        pass.Signature = MemoryMarshal.Read<UInt128>(signature);
        return pass;
    }
}
