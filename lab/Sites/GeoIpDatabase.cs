using System.Net;
using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>Writes MMDB files with invented data. Needs MaxMind's writer, Debian's libmaxmind-db-writer-perl.</summary>
public static class GeoIpDatabase
{
    private const string Script = """
        use strict;
        use MaxMind::DB::Writer::Tree;
        my ($file, $bits, $layout) = @ARGV;
        my %types = (country => $layout eq 'ipinfo' ? 'utf8_string' : 'map', continent => 'map', names => 'map',
            autonomous_system_number => 'uint32', is_in_european_union => 'boolean', latitude => 'double');
        my $tree = MaxMind::DB::Writer::Tree->new(ip_version => 6, record_size => $bits, database_type => 'Test', languages => ['en'],
            description => {en => 'Test'}, alias_ipv6_to_ipv4 => 1, remove_reserved_networks => 0,
            map_key_type_callback => sub { $types{$_[0]} // 'utf8_string' });
        open my $input, '<', "$file.txt" or die $!;
        while (<$input>) {
            my ($network, $code, $asn) = split;
            $tree->insert_network($network, $layout eq 'ipinfo'
                ? {country => "Land $code", country_code => $code, asn => "AS$asn", as_name => 'x' x 300}
                : {continent => {code => 'EU', names => {en => 'Europe'}, latitude => 1.5}, autonomous_system_number => $asn,
                    country => {is_in_european_union => 1, iso_code => $code, names => {en => "Land $code"}}});
        }
        open my $output, '>:raw', $file or die $!;
        $tree->write_tree($output);
        """;

    private static readonly string[] Countries = ["DE", "AT", "CH", "FR", "US", "GB", "CN", "BR", "IN", "JP"];

    /// <param name="lines">Each has a network, a country and the number of an autonomous system.</param>
    /// <param name="layout">maxmind or ipinfo.</param>
    public static void Write(string file, IEnumerable<string> lines, int recordBits = 28, string layout = "maxmind")
    {
        File.WriteAllLines($"{file}.txt", lines);
        if (Shell.TryWithin(TimeSpan.FromMinutes(5), "perl", "-e", Script, file, $"{recordBits}", layout) is (not 0, _, var error))
            throw new LabException($"{file} could not be written: {error}");
    }

    /// <summary>Returns public networks of both families, some of them within others. The shorter prefixes come first.</summary>
    public static List<IPNetwork> CreateNetworks(Random random, int count) =>
    [
        .. from i in Enumerable.Range(0, count)
           let length = i % 2 == 0 ? random.Next(12, 33) : random.Next(20, i % 10 == 1 ? 129 : 49)
           orderby length
           select new IPNetwork(CreateAddress(random, isIPv6: i % 2 == 1), length),
    ];

    /// <summary>Gives each network a country and an autonomous system, some with numbers above 2^31.</summary>
    public static IEnumerable<string> Describe(Random random, IEnumerable<IPNetwork> networks) =>
        from network in networks
        let system = random.Next(1, 3000)
        select $"{network} {Countries[system % Countries.Length]} {system * 1_400_000L}";

    /// <summary>Returns an address that is not private.</summary>
    public static IPAddress CreateAddress(Random random, bool isIPv6)
    {
        var bytes = new byte[isIPv6 ? 16 : 4];
        random.NextBytes(bytes);
        bytes[0] = (byte)(isIPv6 ? random.Next(0x24, 0x2d) : random.Next(11, 224));
        if (bytes[0] is 127 or 169 or 172 or 192)
            bytes[0]++;
        return new IPAddress(bytes);
    }

    /// <summary>Returns a random address of a network.</summary>
    public static IPAddress PickAddress(Random random, IPNetwork network)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        for (var bit = network.PrefixLength; bit < 8 * bytes.Length; bit++)
            bytes[bit / 8] |= (byte)(random.Next(2) << (7 - (bit % 8)));
        return new IPAddress(bytes);
    }
}
