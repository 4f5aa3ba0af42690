using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Model.Vips;

/// <summary>A route or a routing rule that exists while the node owns a VIP. Equal values mean the same entry in the kernel.</summary>
public abstract record RoutingEntry
{
    /// <summary>The table of an entry that names none.</summary>
    public const string MainTable = "main";

    /// <summary>The object in ip(8): "route" or "rule".</summary>
    public abstract string Kind { get; }

    public abstract bool IsV6 { get; }

    /// <summary>The arguments of ip(8), in a fixed order. They contain no comma or character that is special to a shell.</summary>
    public abstract string Text { get; }

    /// <summary>A number from 1, or a name in iproute2's <c>rt_tables</c>.</summary>
    public string Table { get; init; } = MainTable;

    /// <summary>Reads the result of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public static RoutingEntry Parse(string text) => text.Split(' ', 2) switch
    {
        ["route", var words] => VipRoute.ParseWords(words),
        ["rule", var words] => VipRule.ParseWords(words),
        _ => throw new FormatException("must start with route or rule"),
    };

    /// <summary>Whether a request to delete this entry may delete the other one. The kernel treats omitted values as wildcards.</summary>
    public abstract bool MayMatch(RoutingEntry other);

    public sealed override string ToString() => $"{Kind} {Text}";

    private protected static string Join(params ReadOnlySpan<string?> parts) => string.Join(' ', parts.ToArray().OfType<string>());

    private protected static string? Option(string word, object? value) => value is null ? null : $"{word} {value}";

    private protected static bool IsV6Address(IPAddress? address) => address?.AddressFamily == AddressFamily.InterNetworkV6;
}
