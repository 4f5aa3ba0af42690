using System.Collections.Concurrent;
using HaActors.Host.Lists;
using HaActors.Net.Files;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Worker;

/// <summary>
/// Reads the files that settings name instead of containing them: CAs, revocation lists and maps. Throws a
/// <see cref="ListenException"/> if a file cannot be read, or not in time.
/// </summary>
internal static class SettingsFiles
{
    // 3 s. The waits are counted, so that a pause of the node counts only once.
    private const int MaxWaits = 12, WaitMilliseconds = 250;

    // The files whose last read is overdue and has not returned. They fail at once, so that retries delay nothing.
    private static readonly ConcurrentDictionary<string, bool> Hung = [];

    /// <param name="maps">Receives each use of a map.</param>
    /// <param name="known">The files that are not read again.</param>
    public static FileSnapshot Read(ProxyConfiguration configuration, List<MapUse> maps, FileSnapshot known, DownloadedFiles downloaded)
    {
        using var lists = new ListScope();
        // Each file is read once, so all settings get the same content.
        Dictionary<string, byte[]> loaded = new(known.Contents);
        return FileSnapshot.Record(
            ReadParts,
            (file, read) => downloaded.Find(file) ?? loaded.GetValueOrDefault(file) ?? (loaded[file] = LoadOnDiskThread(file, read)));

        void ReadParts()
        {
            foreach (var frontend in configuration.Frontends)
                Read(frontend, maps);
            foreach (var pool in configuration.Pools.Values.OrderBy(pool => pool.Name, StringComparer.Ordinal))
                Read(pool, maps);
        }
    }

    /// <exception cref="InputFileException">The file cannot be read, or not in time.</exception>
    public static byte[] ReadList(string file) => LoadOnDiskThread(file, () => InputFile.ReadBytes(file, InputFile.MaxBytes));

    private static void Read(FrontendSettings frontend, List<MapUse> maps) => ReadFor($"ha.frontends.{frontend.Name}", () =>
    {
        if (frontend.Tls is { } tls)
        {
            foreach (var auth in tls.ClientAuthByName.Select(entry => entry.Auth).Append(tls.DefaultClientAuth).Distinct())
                ReadAll(auth.CaFile, auth.CaFile is null ? null : auth.CrlFile);
        }

        RuleMaps.Read(frontend, maps);
    });

    private static void Read(ServerPool pool, List<MapUse> maps) => ReadFor($"ha.backends.{pool.Name}", () =>
    {
        if (pool.Tls is { Verify: true } tls)
            ReadAll(tls.CaFile, tls.CrlFile);
        RuleMaps.Read(pool.Http, pool.Balancing.Stick, maps);
    });

    private static void ReadFor(string key, Action read)
    {
        try
        {
            read();
        }
        catch (InputFileException error)
        {
            throw new ListenException($"{key}.tls: {error.Message}", Errno.Invalid);
        }
        catch (FormatException error)
        {
            throw new ListenException($"{key}: {error.Message}", Errno.Invalid);
        }
    }

    private static byte[] LoadOnDiskThread(string file, Func<byte[]> read)
    {
        if (!Hung.ContainsKey(file))
        {
            var reading = DiskThreads.RunAsync(read);
            for (var waits = 0; waits < MaxWaits; waits++)
            {
                if (Task.WaitAny([reading], WaitMilliseconds) == 0)
                    return reading.GetAwaiter().GetResult();
            }

            Hung[file] = true;
            _ = reading.ContinueWith(late => Hung.TryRemove(file, out _) ? late.Exception : null, TaskScheduler.Default);
        }

        throw new InputFileException(file, "the disk does not respond");
    }

    private static void ReadAll(params string?[] files)
    {
        foreach (var file in files.OfType<string>())
            InputFile.ReadBytes(file, InputFile.MaxBytes);
    }
}
