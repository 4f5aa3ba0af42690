using System.Buffers.Text;
using System.Net;
using System.Text.Json.Nodes;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

/// <summary>The ways in which real CAs depart from the straight path of an order.</summary>
public sealed class CaFaultTests : AcmeTest
{
    private string? Error => Node.Table.RenewalOf(Id).Error;

    [Theory]
    [InlineData("/account", 503)]
    [InlineData("/order", 502)]
    [InlineData("/authz", 404)]
    [InlineData("/finalize", 500)]
    [InlineData("/chain", 404)]
    public async Task Request_that_fails_twice_is_repeated_within_the_attempt(string failing, int status)
    {
        var failures = 0;
        Ca.Intercept = (path, _) => path == failing && failures++ < 2 ? FakeCa.Error(status, "malformed") : null;
        await RenewAsync();

        AssertIssuedByOneOrder();
    }

    [Theory]
    [InlineData(400)]
    [InlineData(503)]
    public async Task Issued_certificate_is_downloaded_after_many_failed_attempts_and_restarts(int status)
    {
        Ca.Intercept = (path, _) => path == "/chain" ? FakeCa.Error(status, "malformed") : null;
        for (var i = 0; i < 7; i++)
        {
            await RenewAsync(FromHours(2));
            Node = Start("h1");
        }

        Ca.Intercept = (_, _) => null;
        await RenewAsync(FromHours(2));
        AssertIssuedByOneOrder();
    }

    [Fact]
    public async Task Lost_response_to_the_signing_request_does_not_discard_the_certificate()
    {
        Ca.Intercept = (path, payload) =>
        {
            if (path != "/finalize")
                return null;
            if (Ca.Requests.Count(each => each == path) > 1)
                return FakeCa.Error(403, "orderNotReady");
            Ca.Process(path, payload);
            return FakeCa.Error(504, "");
        };
        await RenewAsync();

        AssertIssuedByOneOrder();
    }

    [Fact]
    public async Task Order_that_another_request_has_finalized_with_its_key_is_replaced()
    {
        var otherKey = CertificateFactory.GenerateKeyPem(isRsa: false);
        var request = CertificateFactory.CreateSigningRequest(new AcmeSettings([FakeCa.Name], ""), otherKey);
        Ca.Intercept = (path, _) =>
        {
            if (path != "/finalize" || Ca.Orders.Count > 1)
                return null;
            Ca.Process(path, new JsonObject { ["csr"] = Base64Url.EncodeToString(request) });
            return FakeCa.Error(403, "orderNotReady");
        };
        await RenewAsync();
        Assert.Contains("another key", Error);

        await RenewAsync(FromMinutes(1));
        Assert.True(Issued is not null, Error);
        Assert.Equal(2, Ca.Orders.Count);
    }

    [Fact]
    public async Task Retry_command_starts_the_next_attempt_now_and_that_uses_an_offered_challenge()
    {
        Ca.ChallengeTypes = ["dns-01", "http-01"];
        Ca.FailsValidation = true;
        Node.Table.SetWantedCertificates([Id]);
        await RenewAsync();
        Ca.FailsValidation = false;
        await RenewAsync();
        Assert.Null(Issued);

        Assert.Equal(1, Node.Table.RetryFailedOrders("h2"));
        await RenewAsync();
        Assert.NotNull(Issued);
        Assert.Equal(0, Node.Table.RetryFailedOrders("h2"));
    }

    [Fact]
    public async Task Long_error_is_kept_with_its_subproblems()
    {
        var detail = $"https://ca.invalid/unpause?jwt={new string('x', 600)}";
        var problem = new { detail, subproblems = new[] { new { detail = "paused", identifier = new { value = FakeCa.Name } } } };
        Ca.Intercept = (path, _) => path == "/order" ? new(HttpStatusCode.TooManyRequests) { Content = JsonContent.Create(problem) } : null;
        await RenewAsync();

        Assert.EndsWith($"{detail}; www.test: paused", Error);
        Assert.Single(Ca.Requests, "/order");
    }

    [Fact]
    public async Task Error_of_a_challenge_that_stays_pending_is_reported()
    {
        var error = new { detail = "no route" };
        var challenge = new { type = "http-01", url = $"{FakeCa.Url}/x", status = "pending", token = "t", error };
        var authorization = new { status = "pending", identifier = new { value = FakeCa.Name }, challenges = new[] { challenge } };
        Ca.Intercept = (path, _) => path == "/authz" ? new() { Content = JsonContent.Create(authorization) } : null;
        await RenewAsync();

        Assert.Equal("http-01 validation of www.test failed: no route", Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Unauthorized_order_replaces_the_account_only_if_it_is_deactivated(bool isDeactivated)
    {
        await RenewAsync();
        var before = AccountKey();
        Ca.Intercept = (path, _) => path == "/order" || (isDeactivated && path == "/account") ? FakeCa.Error(403, "unauthorized") : null;
        await RenewAsync(FromDays(61));

        Assert.Equal(isDeactivated, AccountKey() != before);

        string AccountKey() => Node.Table.Entries.OfType<AcmeAccount>().Single().Key;
    }

    [Fact]
    public void Only_names_directly_below_a_wildcard_are_left_out_of_the_order() => Assert.Equal(
        "a.test *.a.test x.y.a.test",
        string.Join(' ', new AcmeSettings(["a.test", "www.a.test", "*.a.test", "x.y.a.test"], "").GetNamesToOrder()));

    private void AssertIssuedByOneOrder()
    {
        Assert.True(Issued is not null, Error);
        Assert.Single(Ca.Orders);
    }
}
