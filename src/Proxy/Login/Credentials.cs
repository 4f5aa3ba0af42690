using System.Buffers;
using System.Buffers.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>The decoded parts of one login. No part contains NUL, CR or LF, so none can add a command at the server.</summary>
internal sealed class Credentials
{
    private const int MaxPlainLength = (2 * (LoginLimits.MaxNameLength + 1)) + LoginLimits.MaxPasswordLength;

    /// <summary>IMAP: the tag of the current command.</summary>
    public LoginText Tag { get; } = new(LoginLimits.MaxTagLength);

    /// <summary>The user as whom <see cref="Name"/> wants to act (the authorization identity of SASL PLAIN), or empty.</summary>
    public LoginText Identity { get; } = new(LoginLimits.MaxNameLength);

    public LoginText Name { get; } = new(LoginLimits.MaxNameLength);

    public LoginText Password { get; } = new(LoginLimits.MaxPasswordLength);

    /// <summary>The name that selects the mailbox.</summary>
    public ReadOnlySpan<byte> User => Identity.IsEmpty ? Name.Value : Identity.Value;

    /// <summary>Reads a decoded message of SASL PLAIN (RFC 4616).</summary>
    public bool TrySetPlain(ReadOnlySpan<byte> message)
    {
        var first = message.IndexOf((byte)0);
        var last = message.LastIndexOf((byte)0);
        if (first == last)
            return false;
        var identity = message[..first];
        var name = message[(first + 1)..last];
        // mutt and mbsync repeat the name as the identity.
        return Identity.TrySet(identity.SequenceEqual(name) ? default : identity) && TrySetName(name)
            && Password.TrySet(message[(last + 1)..]);
    }

    public bool TrySetName(ReadOnlySpan<byte> name) => !name.IsEmpty && Name.TrySet(name);

    /// <summary>Writes the message of SASL PLAIN as a line of Base64.</summary>
    public void WritePlain(ref HeadWriter output)
    {
        Span<byte> buffer = stackalloc byte[Base64.GetMaxEncodedToUtf8Length(MaxPlainLength)];
        var message = new HeadWriter(buffer);
        message.Add(Identity.Value);
        message.Add((byte)0);
        message.Add(Name.Value);
        message.Add((byte)0);
        message.Add(Password.Value);
        if (Base64.EncodeToUtf8InPlace(buffer, message.Length, out var length) == OperationStatus.Done)
            output.Add(buffer[..length]);
        output.Add("\r\n"u8);
        buffer.Clear();
    }

    /// <summary>Erases all but the tag.</summary>
    public void Clear()
    {
        Identity.Clear();
        Name.Clear();
        Password.Clear();
    }
}

/// <summary>One part of a login, of bounded length.</summary>
internal sealed class LoginText(int maxLength)
{
    private readonly byte[] _bytes = new byte[maxLength];
    private int _length;

    public ReadOnlySpan<byte> Value => _bytes.AsSpan(0, _length);

    public bool IsEmpty => _length == 0;

    /// <summary>Returns false, and stays empty, if the text is too long or contains NUL, CR or LF.</summary>
    public bool TrySet(ReadOnlySpan<byte> text)
    {
        Clear();
        if (text.ContainsAny("\0\r\n"u8) || !text.TryCopyTo(_bytes))
            return false;
        _length = text.Length;
        return true;
    }

    public void Clear()
    {
        _bytes.AsSpan(0, _length).Clear();
        _length = 0;
    }
}
