using System.Threading.Channels;
using HaActors.Actors;
using HaActors.Config;
using HaActors.Host.Acme;
using HaActors.Host.ListedNames;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;

namespace HaActors.Host.Certificates;

/// <summary>Keeps certificates current without reloads: those in files, from ACME and from the internal root. One per process.</summary>
internal sealed class CertificateService : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // A pass visits every certificate, and each step of an order requests one. The pause bounds their share of the CPU.
    private static readonly TimeSpan PausePerCertificate = TimeSpan.FromMilliseconds(0.2);

    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<HostSettings> _settings;
    private readonly AcmeContext _acme;
    private readonly AcmeInstaller _installer;
    private readonly Renewer _renewer;
    private readonly CertificateWatcher _watcher;
    private readonly InternalRenewer _internal;
    private readonly ITimer _timer;
    private List<ConfiguredCertificate> _listedOrders = [];
    private bool _usesAcme;

    /// <summary>
    /// Installs the stored certificates before returning. Create this service before the frontends open, so that they start with their
    /// certificates.
    /// </summary>
    /// <param name="isWithheld">See <see cref="ConfigOverlay.IsWithheld"/>.</param>
    /// <param name="readCopy">See <see cref="NameService.ReadCopy"/>.</param>
    public CertificateService(
        Func<HostSettings> settings, NodeServices services, StateFile<string>? rootFingerprint, Func<string, bool> isWithheld,
        Func<ListDownload, byte[]?> readCopy)
    {
        _settings = settings;
        var logger = services.Logs.CreateLogger("acme");
        var file = new AcmeStore(AcmeStore.DefaultPath, services.Acme, services.Problems, logger);
        _acme = new AcmeContext(settings().Services.Node.Name, services.Acme, file, services.Problems, services.Time, logger);
        var nameFile = Path.Combine(Path.GetDirectoryName(AcmeStore.DefaultPath)!, NameFormat.FileName);
        Names = new NameService(_acme, services.ListedNames, services.Certificates.Listed, nameFile, WakeUp) { ReadCopy = readCopy };
        services.ListedNames.WhenApplied = async () =>
        {
            await Names.WhenUpdated();
            await services.DataPlane.PingAsync();
        };
        _installer = new AcmeInstaller(_acme, services.Certificates) { FindByName = Names.FindCertificate };
        _renewer = new Renewer(_acme, WakeUp);
        RetryFailedOrders();
        _watcher = new CertificateWatcher(services.Certificates, services.Problems, services.Time, services.Logs.CreateLogger("tls"))
        {
            IsWithheld = isWithheld,
        };
        _internal = new InternalRenewer(services.Certificates, rootFingerprint, services.Problems, services.Logs.CreateLogger("tls"));
        _acme.Table.Applying += _installer.InstallChallenges;
        _acme.Table.WhenApplied = services.DataPlane.PingAsync;
        _acme.Table.Changed += _ => WakeUp();
        _timer = services.Time.CreateTimer(_ => WakeUp(), null, Interval, Interval);
        Update(settings(), isStarting: true);
        _ = Task.Run(RunAsync);
    }

    public NameService Names { get; }

    public void Dispose()
    {
        _timer.Dispose();
        _wakeUps.Writer.TryComplete();
        _stop.Cancel();
        Flush();
    }

    /// <summary>Completes the pending writes.</summary>
    public void Flush()
    {
        Names.Flush();
        _acme.File.Flush();
    }

    /// <summary>Repeats the failed orders soon, within the limits of the CA.</summary>
    public void RetryFailedOrders() => _renewer.RequestRetry();

    /// <summary>Requests a pass. Does not block.</summary>
    public void WakeUp() => _wakeUps.Writer.TryWrite(true);

    private async Task RunAsync()
    {
        // ACME orders and notify programs can take minutes, so they run as background tasks while this loop continues.
        var exporter = new CertificateExporter(_acme);
        var exporting = Task.CompletedTask;
        while (await _wakeUps.Reader.WaitToReadAsync() && _wakeUps.Reader.TryRead(out _))
        {
            var host = _settings();
            Update(host);
            if (_usesAcme)
            {
                _ = ReportIfFailsAsync(() => Names.RunAsync(host.Services, _stop.Token));
                _ = ReportIfFailsAsync(() => _renewer.RunAsync(host.Services, _stop.Token, _listedOrders));
            }

            if (_usesAcme && exporting.IsCompleted)
                exporting = ReportIfFailsAsync(() => exporter.RunAsync(_settings().Services, _stop.Token));
            await Task.Delay(PausePerCertificate * _acme.Table.Wanted.Length, _acme.Time);
        }
    }

    private void Update(HostSettings host, bool isStarting = false)
    {
        var settings = host.Services;
        ReportIfFails(() =>
        {
            _usesAcme = _usesAcme || !_acme.Table.IsEmpty || AcmeSettings.ListAll(settings).Any();
            if (_usesAcme)
                _acme.File.Load();
        });
        // Separately, because commands wait for it.
        ReportIfFails(() => _listedOrders = Names.Update(settings));
        ReportIfFails(() =>
        {
            _internal.Poll(host, _acme.Time.GetUtcNow().UtcDateTime);
            if (_usesAcme)
            {
                _acme.Table.SetWantedCertificates([.. new WantedCertificates(_acme).List(settings).Select(each => each.Id)]);
                _acme.Table.RemoveUnused();
                // The start does not wait for the disk.
                if (!isStarting && _acme.File.SaveChanges())
                    WakeUp();
                _installer.Update(settings, _listedOrders);
            }

            _watcher.Poll(settings);
        });
    }

    private void ReportIfFails(Action run)
    {
        try
        {
            run();
        }
        catch (Exception error)
        {
            ReportFailure(error);
        }
    }

    private async Task ReportIfFailsAsync(Func<Task> run)
    {
        try
        {
            await run();
        }
        catch (Exception error)
        {
            ReportFailure(error);
        }
    }

    // Raises a status problem that expires by itself. The next update pass retries, and raises the problem again if the failure persists.
    private void ReportFailure(Exception error)
    {
        if (!_stop.IsCancellationRequested)
        {
            _acme.Problems.Raise(
                ProblemKind.CertificateUpdate, "", $"Cannot update the certificates: {error.Message}", lifetime: Interval * 5);
        }
    }
}
