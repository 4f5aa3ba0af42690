using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;

namespace HaActors.Host.Tests.Commands;

public sealed class HealthMatrixTests
{
    [Fact]
    public void Table_has_a_row_per_server_and_a_column_per_node() => Assert.Equal(
        """
        server  h1                   h2             h3
        app/s1  up L7OK 1.5 ms       up (h1: L7OK)  -
        app/s2  down L4CON refused?  starting       up L7OK 0.0 ms
        """.ReplaceLineEndings("\n"),
        Render(
        [
            Row("s1", "h1", "up", "L7OK", "200 OK", 1.52), Row("s1", "h2", "up", "Unknown", "h1: L7OK"),
            Row("s2", "h3", "up", "L7OK", ""),
            Row("s2", "h1", "down", "L4CON", "refused\u001b"),
            Row("s2", "h2", "starting", "Unknown", ""),
        ]));

    [Fact]
    public void Long_detail_of_a_peer_is_cut_only_if_its_probe_has_passed()
    {
        var detail = new string('x', 100);

        Assert.DoesNotContain(detail, Render([Row("s1", "h2", "up", "Unknown", detail)]));
        Assert.Contains(detail, Render([Row("s1", "h2", "down", "Unknown", detail)]));
    }

    [Fact]
    public void Table_shows_the_certificate_expiry_warning_from_a_health_check() => Assert.EndsWith(
        "\napp/s1  up L6OK warning: the certificate expires in 5 d",
        Render([Row("s1", "h1", "up", "L6OK", "warning: the certificate expires in 5 d; Tls13", 3)]));

    private static AdminMessages.HealthRow Row(
        string server, string node, string state, string check, string detail, double duration = 0) =>
        new("app", server, node, state, check, detail, duration, "");

    private static string Render(AdminMessages.HealthRow[] rows) =>
        Rows.ToResult(HealthMatrix.ToTable(rows, ServiceMap.Of(TestReloader.Create().Current.Services))).Text;
}
