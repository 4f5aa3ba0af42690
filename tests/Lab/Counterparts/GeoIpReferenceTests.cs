using System.Net;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>
/// Compares lookups with those of mmdblookup, in files of MaxMind's own writer. That program takes one address for each start, so it gets
/// a sample, and its library all addresses. HA_MMDBLOOKUP_SAMPLE sets the size of the sample.
/// </summary>
[Trait("Tier", "Release")]
public sealed class GeoIpReferenceTests
{
    // The offsets are those of MMDB_entry_data_s in maxminddb.h. Type 2 is a text.
    private const string Library = """
        import ctypes as c, struct, sys
        class Result(c.Structure):
            _fields_ = [('found', c.c_bool), ('mmdb', c.c_void_p), ('offset', c.c_uint32), ('padding', c.c_uint32), ('mask', c.c_uint16)]
        library = c.CDLL('libmaxminddb.so.0')
        library.MMDB_lookup_string.restype = Result
        database, data, error = c.create_string_buffer(1024), c.create_string_buffer(128), c.byref(c.c_int())
        assert library.MMDB_open(sys.argv[1].encode(), 1, database) == 0
        paths = [(c.c_char_p * 3)(*path.encode().split()) for path in sys.argv[2:]]
        known = {}
        def read(result, path):
            assert library.MMDB_aget_value(c.byref(result, 8), data, path) == 0
            value, size, kind = struct.unpack_from('16xQ16xII', data)
            return c.string_at(value, size).decode() if kind == 2 else f'AS{value & 0xffffffff}'
        with open(sys.argv[1] + '.addresses', 'rb') as addresses, open(sys.argv[1] + '.results', 'w') as results:
            for address in addresses:
                result = library.MMDB_lookup_string(database, address.strip(), error, error)
                if result.found and result.offset not in known:
                    known[result.offset] = ' '.join(read(result, path) for path in paths)
                print(known[result.offset] if result.found else '', file=results)
        """;

    private static int SampleSize => int.Parse(Environment.GetEnvironmentVariable("HA_MMDBLOOKUP_SAMPLE") ?? "200");

    [Theory]
    [InlineData(1_000_000, 28, "maxmind", "country iso_code", "autonomous_system_number")]
    [InlineData(20_000, 24, "ipinfo", "country_code", "asn")]
    [InlineData(20_000, 32, "maxmind", "country iso_code", "autonomous_system_number")]
    public void Lookups_agree_with_mmdblookup(int count, int recordBits, string layout, string countryPath, string asnPath)
    {
        Needs.Program("mmdblookup", "mmdb-bin");
        using var files = new TempFiles();
        var (file, random) = ($"{files.Folder}/test.mmdb", new Random(recordBits));
        var networks = GeoIpDatabase.CreateNetworks(random, count / 20);
        GeoIpDatabase.Write(file, GeoIpDatabase.Describe(random, networks), recordBits, layout);
        var addresses = Enumerable.Range(0, count).Select(i => CreateAddress(random, networks, i)).ToList();
        File.WriteAllLines($"{file}.addresses", addresses.Select(address => $"{address}"));
        var (countries, systems) = (GeoIpFile.Load(GeoIpKinds.Country, file).Table!, GeoIpFile.Load(GeoIpKinds.Asn, file).Table!);

        var (status, _, error) = Shell.TryWithin(TimeSpan.FromMinutes(5), "python3", "-c", Library, file, countryPath, asnPath);

        Assert.True(status == 0, error);
        var expected = File.ReadAllLines($"{file}.results");
        Assert.Equal(count, expected.Length);
        Assert.InRange(expected.Count(result => result.Length > 0), count / 2, count * 0.9);
        Assert.Empty(addresses.Where((address, i) => Find(address) != expected[i]).Take(10));
        foreach (var address in addresses.Take(SampleSize))
            Assert.Equal(RunProgram(address), Find(address).Split(' ')[0]);

        string Find(IPAddress address) => address.GetAddressBytes() is var bytes && systems.Find(bytes) is > 0 and var asn
            ? $"{CountryCodes.Format(countries.Find(bytes))} AS{asn}"
            : CountryCodes.Format(countries.Find(bytes));

        string RunProgram(IPAddress address) => Shell.Try("mmdblookup", ["--file", file, "--ip", $"{address}", .. countryPath.Split()])
            .Output.Split('"').ElementAtOrDefault(1) ?? "";
    }

    private static IPAddress CreateAddress(Random random, List<IPNetwork> networks, int index) => (index % 8) switch
    {
        0 or 1 or 2 => GeoIpDatabase.CreateAddress(random, isIPv6: index % 8 > 0),
        3 => index % 16 == 3
            ? GeoIpDatabase.CreateAddress(random, isIPv6: false).MapToIPv6()
            : new IPAddress([0x20, 0x02, .. GeoIpDatabase.CreateAddress(random, isIPv6: false).GetAddressBytes(), .. new byte[10]]),
        _ => GeoIpDatabase.PickAddress(random, networks[random.Next(networks.Count)]),
    };
}
