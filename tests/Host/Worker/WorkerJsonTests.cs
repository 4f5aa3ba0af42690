using System.Collections.Immutable;
using System.Net;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Tests.Worker;

public sealed class WorkerJsonTests
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    [Theory]
    [InlineData(typeof(WorkerRequest))]
    [InlineData(typeof(ProxyQuery))]
    [InlineData(typeof(HttpCondition))]
    [InlineData(typeof(RuleAction))]
    [InlineData(typeof(LimitAction))]
    public void Every_subtype_can_be_sent(Type parent) => Assert.Equal(
        parent.Assembly.GetTypes().Where(type => type.IsSubclassOf(parent) && !type.IsAbstract).Select(type => type.Name).Order(),
        parent.GetCustomAttributes<JsonDerivedTypeAttribute>().Select(derived => derived.DerivedType.Name).Order());

    /// <summary>A setting that the serializer skips would be ignored silently.</summary>
    [Fact]
    public void Every_stored_property_of_a_request_or_reply_is_sent()
    {
        var types = new HashSet<Type>();
        Visit(typeof(WorkerRequest));
        Visit(typeof(ProxyConfiguration));
        Visit(typeof(RuleAction));
        Visit(typeof(WorkerReport));

        var skipped = from type in types
                      let sent = WorkerJson.Trusted.GetTypeInfo(type).Properties.Where(each => each.Get is not null)
                      from name in ListStoredProperties(type).Except(sent.Select(each => each.Name))
                      select name;
        Assert.Contains(typeof(ReplacePathAction), types);
        // Only the node reads these. The first can hold credentials.
        Assert.Equal(
            [nameof(ProxyConfiguration.Downloads), nameof(ServerSettings.Health), nameof(ServerSettings.Node)], skipped.Distinct().Order());

        void Visit(Type type)
        {
            var info = WorkerJson.Trusted.GetTypeInfo(type);
            if (info.ElementType is { } element)
                Visit(element);
            if (info.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(type) is not null || !types.Add(type))
                return;
            foreach (var property in info.Properties.Where(each => each.Get is not null))
                Visit(property.PropertyType);
            foreach (var derived in info.PolymorphismOptions?.DerivedTypes ?? [])
                Visit(derived.DerivedType);
            for (var parent = type.BaseType; parent is not null; parent = parent.BaseType)
            {
                if (parent.Name == typeof(WorkerRequest<>).Name || parent.Name == typeof(ProxyQuery<>).Name)
                    Visit(parent.GenericTypeArguments[0]);
            }
        }
    }

    [Fact]
    public void Worker_gets_the_identity_of_an_acme_certificate_without_its_credentials()
    {
        var acme = new AcmeSettings(["b.example", "a.example"], "https://ca.example/directory")
        {
            UsesRsa = true,
            HasLargeKey = true,
            Profile = "shortlived",
            EabSecret = new Password("secret-of-the-ca"),
            DnsProgram = ["/bin/hook", "secret-of-the-dns"],
        };
        var tls = new TlsBindSettings([new("", "", acme.Names, "") { Acme = acme }], [], TlsVersion.Tls12, null, false);
        var frontend = new FrontendSettings("www", [], "app", 1, new(default, default, default)) { Tls = tls };

        var received = Send(new WorkerRequest.Apply(new([frontend], [], ClientLists.None), FileSnapshot.Empty, []), out var json);

        Assert.Equal(acme.Id, received.Configuration.Frontends[0].Tls!.Acme.Single().Id);
        Assert.DoesNotContain("secret", json);
    }

    [Fact]
    public void Equal_lists_and_password_files_are_sent_once_and_shared_across_reloads()
    {
        var first = Send(CreateRequest(), out var json).Configuration.Frontends.Select(ReadRule).ToList();
        var reloaded = ReadRule(Send(CreateRequest(), out _).Configuration.Frontends[0]);

        Assert.Equal(2, json.Split("10.0.99.0/24").Length);
        Assert.Equal(2, json.Split("hash-of-99").Length);
        Assert.Equal(100, reloaded.Networks.Length);
        Assert.All(first, each => Assert.True(each.Networks == reloaded.Networks && ReferenceEquals(each.Users, reloaded.Users)));

        static WorkerRequest.Apply CreateRequest() =>
            new(new([CreateFrontend("a"), CreateFrontend("b"), CreateFrontend("c")], [], ClientLists.None), FileSnapshot.Empty, []);

        static FrontendSettings CreateFrontend(string name)
        {
            var networks = new HttpCondition.Source([.. Enumerable.Range(0, 100).Select(i => IPNetwork.Parse($"10.0.{i}.0/24"))]);
            var users = new UserList(Enumerable.Range(0, 100).ToDictionary(i => $"user{i}", i => $"hash-of-{i}"));
            return new(name, [], "app", 1, new(default, default, default))
            {
                ConnectionRules = [new HttpRule(networks, new BasicAuthAction(users, "realm"))],
            };
        }

        static (ImmutableArray<IPNetwork> Networks, UserList Users) ReadRule(FrontendSettings frontend) => (
            ((HttpCondition.Source)frontend.ConnectionRules[0].When!).Networks,
            ((BasicAuthAction)frontend.ConnectionRules[0].Action).Users);
    }

    [Fact]
    public void Worker_gets_a_server_without_its_health_check()
    {
        var health = ServerHealthSettings.None with { Track = [new ServerName("secret", "secret")] };
        var settings = new ServerSettings("s1", "db.example", 5432, 7, Backup: true) { Health = health, MaxConnections = 3 };
        var server = new PoolServer(settings, IPAddress.Parse("fe80::1%2")) { Overflow = true };
        var pool = new ServerPool("db", BalanceAlgorithm.First, [server]) { Members = [settings] };

        var received = Send(new WorkerRequest.ReplacePool(pool), out var json);

        Assert.Equal(server with { Health = ServerHealthSettings.None }, Assert.Single(received.Pool.Servers));
        Assert.DoesNotContain("secret", json);
    }

    [Theory]
    [InlineData("""{"Next":null}""")]
    [InlineData("""{"Entries":null}""")]
    [InlineData("""{"Entries":[null]}""")]
    [InlineData("""{"Entries":[{"Backend":"app","Key":null,"Server":"s1","UsedUnixMs":1}]}""")]
    [InlineData("""{"Entries":[{"Backend":"app","Server":"s1","UsedUnixMs":1}]}""")]
    public void Reply_with_a_missing_value_is_rejected(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<StickPage>(json, WorkerJson.Untrusted));

    [Theory]
    [InlineData("null")]
    [InlineData("[null]")]
    public void Reply_that_is_a_list_must_not_be_null_or_contain_null(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ImmutableArray<StickEntry>>(json, WorkerJson.Untrusted));

    [Fact]
    public void Reply_of_another_release_may_lack_a_number_and_have_unknown_properties()
    {
        var json = $$"""{"Entries":[{"Backend":"app","Key":"{{new string('k', 100_000)}}","Server":"s1","New":[1]}]}""";

        var entry = Assert.Single(JsonSerializer.Deserialize<StickPage>(json, WorkerJson.Untrusted)!.Entries);

        Assert.Equal(new StickEntry("app", new string('k', BoundedTextConverter.MaxLength), "s1", 0), entry);
    }

    private static T Send<T>(T request, out string json)
        where T : WorkerRequest
    {
        json = Encoding.UTF8.GetString(JsonSerializer.SerializeToUtf8Bytes<WorkerRequest>(request, WorkerJson.Trusted));
        return Assert.IsType<T>(JsonSerializer.Deserialize<WorkerRequest>(json, WorkerJson.Trusted));
    }

    private static IEnumerable<string> ListStoredProperties(Type? type) => type is null
        ? []
        : type.GetFields(OwnFields).Where(field => field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal))
            .Select(field => field.Name[1..field.Name.IndexOf('>')]).Concat(ListStoredProperties(type.BaseType));
}
