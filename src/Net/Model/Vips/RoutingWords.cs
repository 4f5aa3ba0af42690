using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace HaActors.Net.Model.Vips;

/// <summary>Reads the words of one route or rule. Its methods throw a <see cref="FormatException"/> with the broken rule.</summary>
internal sealed partial class RoutingWords(string text)
{
    private readonly Queue<string> _words = new(text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
    private readonly HashSet<string> _seen = [];
    private AddressFamily? _family;

    /// <summary>The prefix of length 0, in the family of the addresses so far. Without any, that is IPv4.</summary>
    public IpPrefix Everything => new(_family == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);

    public string? Next() => _words.TryDequeue(out var word) ? word : null;

    public bool Has(string name) => _seen.Contains(name);

    public string Once(string name, string value) => _seen.Add(name) ? value : throw new FormatException($"has {name} twice");

    public string ReadValue(string name) => Once(name, Next() ?? throw new FormatException($"needs a value after {name}"));

    public string ReadChoice(string name, params string[] choices) => ReadValue(name) is var value && choices.Contains(value)
        ? value
        : throw new FormatException($"must have one of {string.Join(", ", choices)} after {name}");

    public uint ReadNumber(string name, uint min = 0, uint max = uint.MaxValue) =>
        ToNumber(ReadValue(name)) is { } number && number >= min && number <= max
            ? number
            : throw new FormatException($"must have a number of {min}-{max} after {name}");

    public (uint Value, uint Mask) ReadMark() => Array.ConvertAll(ReadValue("fwmark").Split('/'), ToNumber) switch
    {
        [{ } value] => (value, uint.MaxValue),
        [{ } value, { } mask] => (value, mask),
        _ => throw new FormatException("must have a number or NUMBER/MASK after fwmark"),
    };

    public string ReadDevice(string name) => ReadValue(name) is { Length: <= 15 } value && NamePattern().IsMatch(value)
        ? value
        : throw new FormatException($"must have an interface after {name}: 1-15 letters, digits, dots, hyphens or underscores");

    // The node keeps its own routes for moving connections in the local table.
    public string ReadTable() => ReadValue("table") switch
    {
        var value when value == "local" || ToNumber(value) is 0 or 255 => throw new FormatException($"cannot use table {value}"),
        var value when ToNumber(value) is { } number => number == 254 ? RoutingEntry.MainTable : $"{number}",
        { Length: <= 63 } value when char.IsAsciiLetter(value[0]) && NamePattern().IsMatch(value) => value,
        _ => throw new FormatException("must have a number or a name from /etc/iproute2/rt_tables after table"),
    };

    public IPAddress ReadAddress(string name) => ToAddress(ReadValue(name));

    /// <returns>Null for a word that means all addresses of either family.</returns>
    public IpPrefix? ToPrefix(string word)
    {
        if (word is "default" or "all")
            return null;
        var parts = (word == "default6" ? "::/0" : word).Split('/', 2);
        var address = ToAddress(parts[0]);
        var bits = address.AddressFamily == AddressFamily.InterNetwork ? 32u : 128u;
        return (parts.Length == 1 ? bits : ToNumber(parts[1])) is { } length && length <= bits
            ? new IpPrefix(address, (int)length)
            : throw new FormatException($"must have a prefix length of 0-{bits} in {word}");
    }

    // ip(8) would read a leading zero as octal.
    private static uint? ToNumber(string word) => word switch
    {
        ['0', 'x', .. var hex] => uint.TryParse(hex, NumberStyles.AllowHexSpecifier, null, out var number) ? number : null,
        ['0', _, ..] => null,
        _ => uint.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null,
    };

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9_.-]*\z")]
    private static partial Regex NamePattern();

    // The parser alone also accepts 10.1, a zone and a port.
    private IPAddress ToAddress(string word)
    {
        var isPlain = word.All(each => char.IsAsciiHexDigit(each) || each is '.' or ':');
        if (!isPlain || !IPAddress.TryParse(word, out var address)
            || (address.AddressFamily == AddressFamily.InterNetwork && $"{address}" != word))
        {
            throw new FormatException($"has {word} in place of an IP address");
        }

        _family ??= address.AddressFamily;
        return _family == address.AddressFamily ? address : throw new FormatException("must not mix IPv4 and IPv6");
    }
}
