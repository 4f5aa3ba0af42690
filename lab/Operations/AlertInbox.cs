using System.Text.Json;

namespace HaActors.Lab.Operations;

/// <summary>What a person on call knows from the webhook's messages alone.</summary>
internal sealed class AlertInbox
{
    private readonly Lock _lock = new();
    private readonly List<Message> _messages = [];

    public IReadOnlyList<Message> Messages
    {
        get
        {
            lock (_lock)
                return [.. _messages];
        }
    }

    /// <summary>True if the latest message about one of its causes was a critical alert.</summary>
    public bool HasOpenOutage => Messages.Where(message => message.IsCritical)
        .Any(alert => alert.Causes.All(cause => FindLatest(cause) == alert));

    public void Receive(string json)
    {
        var body = JsonElement.Parse(json);
        var causes = body.GetProperty("causes").EnumerateArray().Select(cause => $"{cause.GetProperty("id")}");
        lock (_lock)
            _messages.Add(new Message(Read("event"), Read("level"), Read("title"), [.. causes]));

        string Read(string key) => $"{body.GetProperty(key)}";
    }

    private Message FindLatest(string cause) => Messages.Last(message => message.Causes.Contains(cause));

    internal sealed record Message(string Event, string Level, string Title, string[] Causes)
    {
        public bool IsCritical => Event != "recovery" && Level == "bad";
    }
}
