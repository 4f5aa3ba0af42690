using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads a VIP's <c>labels</c>.</summary>
internal static partial class AddressLabels
{
    // IFNAMSIZ of linux/if.h, without the final NUL.
    private const int MaxLength = 15;

    public static ImmutableArray<(IPAddress Address, string Label)> Read(Section section, VipSettings vip)
    {
        if (section.Find("labels") is null)
            return [];
        var labels = ImmutableArray.CreateBuilder<(IPAddress Address, string Label)>();
        foreach (var text in section.GetList("labels"))
        {
            if (text.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var host, var label]
                || !Endpoints.TryParseIPv4(host, out var address))
            {
                section.Reading.Fail(text, "must be an IPv4 address and its label, such as \"10.0.0.101 eth0:1\"; IPv6 has no labels");
            }
            else if (FindBrokenRule(address, label) is { } rule)
            {
                section.Reading.Fail(text, rule);
            }
            else
            {
                labels.Add((address, label));
            }
        }

        return labels.ToImmutable();

        string? FindBrokenRule(IPAddress address, string label) =>
            vip.AddressOwner ? "cannot be combined with address-owner = true: the owner's addresses are part of its network configuration"
            : !vip.Addresses.Any(own => own.Address.Equals(address)) ? "must name one of the VIP's addresses"
            : labels.Any(earlier => earlier.Address.Equals(address)) ? "must name each address once"
            : !IsWellFormed(label) ? $"must have a label of the form INTERFACE:NAME, with at most {MaxLength} ASCII characters"
            : vip.LinkOf(address) is { Length: > 0 } link && !BelongsTo(label, link)
                ? $"must have a label that starts with \"{link}:\", the interface that has the address"
            : null;
    }

    public static bool IsWellFormed(string label) => label.Length <= MaxLength && Label().IsMatch(label);

    /// <summary>
    /// Whether the label has the form INTERFACE:SUFFIX. getifaddrs(3) reports the label in place of the interface's name, so programs rely
    /// on that prefix to identify the interface.
    /// </summary>
    public static bool BelongsTo(string label, string link) => label.StartsWith($"{link}:", StringComparison.Ordinal);

    [GeneratedRegex(@"^[!-.0-9;-~]+:[!-.0-~]+\z")]
    private static partial Regex Label();
}
