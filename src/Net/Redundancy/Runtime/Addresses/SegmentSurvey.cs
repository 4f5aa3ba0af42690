using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>Finds the virtual router ids on a segment, and who has some addresses, without claiming anything.</summary>
public sealed class SegmentSurvey
{
    private const int ProbeRounds = 3;

    private readonly InterfaceInfo _link;
    private readonly WireAddress[] _addresses;
    private readonly HashSet<byte> _ids = [];
    private readonly Dictionary<WireAddress, MacAddress> _holders = [];
    private MacAddress _proxy;

    internal SegmentSurvey(InterfaceInfo link, IEnumerable<IPAddress> addresses)
    {
        _link = link;
        _addresses = [.. addresses.Select(WireAddress.From)];
    }

    /// <summary>The ids in all VRRP and CARP adverts.</summary>
    public IReadOnlySet<byte> Ids => _ids;

    /// <summary>The VRRP router that advertises one of the addresses; null if there is none.</summary>
    public SurveyedRouter? Router { get; private set; }

    /// <summary>The addresses that a host has, with its MAC address. The answers of a proxy are left out.</summary>
    public IEnumerable<(IPAddress Address, MacAddress Mac)> Holders =>
        _holders.Where(each => each.Value != _proxy).Select(each => (each.Key.ToIPAddress(), each.Value));

    /// <summary>Blocks for a few seconds.</summary>
    /// <exception cref="LinkException">The interface cannot be captured from.</exception>
    public static SegmentSurvey Listen(InterfaceInfo link, IEnumerable<IPAddress> addresses)
    {
        var survey = new SegmentSurvey(link, addresses);
        using var port = new PcapLinkPort(link);
        port.Start(survey.OnFrame, () => { });
        for (var round = 0; round < ProbeRounds; round++)
        {
            survey.Probe(port);
            Thread.Sleep(NewVipGuard.ListenTime / ProbeRounds);
        }

        return survey;
    }

    internal void OnFrame(ReadOnlySpan<byte> frame)
    {
        if (AddressClaim.TryRead(frame, out var claim))
            OnClaim(claim);
        else if (AdvertPacket.TryRead(frame, out var packet) == DropReason.None)
            OnAdvert(packet);
    }

    private void Probe(ILinkPort port)
    {
        var frame = new byte[PcapLinkPort.MaxFrameLength];
        foreach (var target in _link.OwnV4.Take(1).Concat(_addresses).Where(target => target.IsV4 || !_link.LinkLocal.IsNone))
            port.Send(frame.AsSpan(0, AddressProbe.Write(frame, _link.Mac, _link.LinkLocal, target)));
    }

    private void OnClaim(in AddressClaim claim)
    {
        if (claim.Mac == _link.Mac || !AddressProbe.ShowsHolder(claim))
            return;
        if (_link.OwnV4.Contains(claim.Address))
            _proxy = claim.Mac;
        else if (_addresses.Contains(claim.Address))
            _holders[claim.Address] = claim.Mac;
    }

    private void OnAdvert(in AdvertPacket packet)
    {
        if (CarpAdvert.IsCarp(packet.Message))
        {
            if (CarpAdvert.TryRead(packet, out var carp) == DropReason.None)
                _ids.Add(carp.Vhid);
        }
        else if (Vrrp2Advert.TryRead(packet, out var version2) == DropReason.None)
        {
            OnVrrpAdvert(packet.Source, version2.Vrid, RedundancyProtocol.Vrrp2, version2.Addresses);
        }
        else if (VrrpAdvert.TryRead(packet, out var version3) == DropReason.None)
        {
            OnVrrpAdvert(packet.Source, version3.Vrid, RedundancyProtocol.Vrrp3, version3.Addresses);
        }
    }

    private void OnVrrpAdvert(WireAddress source, byte id, RedundancyProtocol protocol, ReadOnlySpan<byte> advertised)
    {
        _ids.Add(id);
        for (; !advertised.IsEmpty; advertised = advertised[source.Size..])
        {
            if (_addresses.Contains(WireAddress.Read(advertised[..source.Size])))
                Router = new SurveyedRouter(source.ToIPAddress(), id, protocol);
        }
    }
}

/// <summary>A router that a <see cref="SegmentSurvey"/> has heard.</summary>
/// <param name="Address">The source address of its adverts.</param>
public sealed record SurveyedRouter(IPAddress Address, byte Id, RedundancyProtocol Protocol);
