using System.Collections.Immutable;
using HaActors.Actors;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Host.Config;
using HaActors.Host.Logging;
using HaActors.Net.Model;

namespace HaActors.Host;

/// <summary>Sends new settings to the running actors.</summary>
/// <exception cref="RejoiningException">The actors ended before they accepted the settings.</exception>
internal delegate Task<GuardianMessages.Reconfigured> ApplySettings(ServiceSettings next);

/// <summary>
/// Knows the configuration in force and puts a new one in its place: wholly, or not at all. One per process; safe from every
/// thread, one reload at a time.
/// </summary>
internal sealed class Reloader
{
    private const string Source = "reload";

    private static readonly CommandResult Rejoining = Refused([RejoiningException.Unavailable]);

    private readonly ConfigSource _source;
    private readonly Func<Interfaces> _interfaces;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private volatile HostSettings _current;
    private ImmutableArray<WrittenValue> _written;
    private volatile ApplySettings? _apply;
    private TaskCompletionSource _nextActors = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="source">Read anew at every reload.</param>
    /// <param name="start">What it said at start; without errors.</param>
    /// <param name="interfaces">Looks at the machine.</param>
    public Reloader(ConfigSource source, ConfigResult start, Func<Interfaces> interfaces)
    {
        (_source, _written, _interfaces) = (source, start.Written, interfaces);
        _current = start.Settings ?? throw new ArgumentException("a configuration with errors cannot be in force", nameof(start));
        InForce = new SettingsInForce(_current.Services);
    }

    /// <summary>What the actors go by.</summary>
    public SettingsInForce InForce { get; }

    public HostSettings Current => _current;

    /// <summary>Null while no actors are running.</summary>
    public ApplySettings? Apply
    {
        set
        {
            _apply = value;
            Interlocked.Exchange(ref _nextActors, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <summary>The actors behind this way to them have ended; a newer way stays.</summary>
    public void EndOf(ApplySettings apply) => Interlocked.CompareExchange(ref _apply, null, apply);

    /// <summary>The values that the configuration in force spells out, without secrets.</summary>
    public CommandResult Show(RowFormat format) => new(true, Rows.Render(Secrets.Hide(_written).ToArray(), format));

    /// <summary>As <see cref="ReloadAsync"/>, but waits out a rejoin: the sender of a signal sees no refusal and would not try again.</summary>
    public async Task<CommandResult> ReloadEventuallyAsync()
    {
        while (true)
        {
            var nextActors = Volatile.Read(ref _nextActors).Task;
            if (await ReloadAsync() is var result && result != Rejoining)
                return result;
            HostLog.Current.Info(Source, "the reload will be repeated as soon as this node's actors have restarted");
            await nextActors;
        }
    }

    /// <summary>Reads the file again and puts it in force; every outcome is logged, too.</summary>
    public async Task<CommandResult> ReloadAsync()
    {
        await _turn.WaitAsync();
        try
        {
            var result = await TryAsync();
            HostLog.Current.Write(result.Ok ? LogLevelName.Info : LogLevelName.Error, Source, result.Text);
            return result;
        }
        catch (Exception e)
        {
            HostLog.Current.Error(Source, e.ToString());
            return new CommandResult(false, $"reload failed: {e.GetBaseException().Message}");
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<CommandResult> TryAsync()
    {
        var interfaces = _interfaces();
        var revision = _current.Services.Revision + 1;
        var read = _source.Read(new HaConfigReader(interfaces, Environment.MachineName), revision);
        if (read.Settings is not { } next)
            return Refused(read.Errors.Select(error => error.ToString()));
        var changes = ConfigChanges.Between(_written, read.Written).WithOrders(_current.Services, next.Services);
        if (changes.None)
            return new CommandResult(true, $"{_source.Name} says what is in force already (revision {_current.Services.Revision}); nothing was changed");
        var obstacles = ReloadCheck.Obstacles(_current, next, changes, interfaces, Privileges.OfThisProcess()).ToArray();
        if (obstacles.Length > 0)
            return Refused(obstacles);
        if (_apply is not { } apply)
            return Rejoining;

        next = next with { Services = next.Services with { ChangedBackends = ChangedBackends(next.Services, changes) } };
        GuardianMessages.Reconfigured outcome;
        try
        {
            outcome = await apply(next.Services);
        }
        catch (RejoiningException)
        {
            return Rejoining;
        }

        if (outcome.IsRefused)
            return Refused([outcome.Failure!]);

        // Only a restart changes it, also where a key has appeared beside the file: the other nodes would not understand this one.
        _current = next with { Cluster = _current.Cluster };
        _written = read.Written;
        var changed = $"revision {revision} is in force; changed: {string.Join(", ", changes.Paths)}";
        return outcome.Failure is not { } failure ? new CommandResult(true, changed) : new CommandResult(false, $"{changed}; but {failure}");
    }

    private ImmutableHashSet<string>? ChangedBackends(ServiceSettings next, ConfigChanges changes) =>
        _current.Services.Backends.Concat(next.Backends).Any(backend => backend.Servers.Any(server => !server.Health.Track.IsEmpty))
            ? null
            // Their programs run after each reload.
            : changes.BackendsOnly?.Union(next.Backends.Where(backend => backend.Notify.First).Select(backend => backend.Name));

    private static CommandResult Refused(IEnumerable<string> reasons) =>
        new(false, "nothing was changed:\n" + string.Join('\n', reasons));
}
