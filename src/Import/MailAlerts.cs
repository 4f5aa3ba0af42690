namespace HaActors.Import;

/// <summary>Writes the mail settings of <c>ha.alerts</c>, which all imported files share.</summary>
internal sealed class MailAlerts(HoconBlock ha, ImportWarnings warnings)
{
    private HoconBlock Alerts => ha.GetOrAddBlock("alerts");

    public void AddRecipients(IEnumerable<string> addresses, Statement at)
    {
        Alerts.SetList("mail", Alerts.GetItems("mail").Select(item => item.Value).Union(addresses.Select(Qualify)).ToList(), at);
        warnings.AddDifference(at, "mail reports every incident of the cluster once, after 30 s, instead of each selected change of state. "
            + "Try it with haactors alerts test.");
    }

    public void SetSender(string address, Statement at) => SetOnce("mail-from", Qualify(address), at);

    public void SetServer(string host, string port, Statement at) =>
        SetOnce("smtp", host.Contains(':') ? $"smtp://[{host.Trim('[', ']')}]:{port}" : $"smtp://{host}:{port}", at);

    private static string Qualify(string address) => address.Contains('@') ? address : $"{address}@localhost";

    private void SetOnce(string key, string value, Statement at)
    {
        if (!Alerts.Has(key))
            Alerts.SetQuoted(key, value, at);
        else if (Alerts.GetValue(key).Trim('"') != value)
            warnings.AddNeedsAction(at, $"not imported: ha.alerts.{key} has one value, and keeps the first.");
    }
}
