using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Logging;
using HaActors.Proxy.Tls;

namespace HaActors.Host.Preflight;

/// <summary>Finds reasons why a valid configuration cannot be applied by a reload.</summary>
internal static class ReloadCheck
{
    private const string NeedsRestart = "requires a restart";

    /// <summary>Returns those of <see cref="FindErrors"/> that do not keep a restart from applying the configuration.</summary>
    public static IEnumerable<string> FindRestartReasons(HostSettings before, HostSettings after, ConfigChanges changes)
    {
        foreach (var path in changes.NeedRestart.Where(path => !KeepsValue(path, before, after)))
            yield return $"{path}: changing it {NeedsRestart}";

        // A single machine without an interface runs on loopback. Its first VIP gives it another address.
        if (before.Services.Vips.IsEmpty && after.Services.Vips is [var first, ..]
            && before.Services.Node.Interface != after.Services.Node.Interface)
        {
            yield return $"ha.vips.{first.Name}: add a single machine's first VIP with haactors invite --vip; otherwise it {NeedsRestart}";
        }
    }

    /// <summary>Returns one message per reason.</summary>
    public static IEnumerable<string> FindErrors(
        HostSettings before, HostSettings after, ConfigChanges changes, Interfaces interfaces, Privileges privileges)
    {
        foreach (var reason in FindRestartReasons(before, after, changes))
            yield return reason;

        var known = before.Services.Vips.SelectMany(vip => vip.AllInterfaces()).ToHashSet();
        foreach (var vip in after.Services.Vips)
        {
            foreach (var missing in vip.AllInterfaces().Where(name => !known.Contains(name) && !interfaces.Has(name)))
                yield return $"ha.vips.{vip.Name}: there is no interface {missing} on this machine";
        }

        // During a rollout, nodes with different ids would both own the addresses.
        foreach (var (old, next) in before.Services.Vips.Join(after.Services.Vips, vip => vip.Name, vip => vip.Name, ValueTuple.Create))
        {
            var key = $"ha.vips.{next.Name}.id";
            if (old.Id != next.Id && !changes.Paths.Contains(key) && old.Addresses.Intersect(next.Addresses).Any())
                yield return $"{key}: the new first address would change the derived id; set id = {old.Id}";
        }

        // A site's certificate is not in a tls block.
        var changesTls = changes.Paths.Any(path =>
            path.Contains(".tls.", StringComparison.Ordinal) || path.EndsWith(".certificate", StringComparison.Ordinal));
        foreach (var message in changesTls ? TlsValidation.BuildContexts(after.Services) : [])
            yield return message;

        // A node that already does without the libraries must still accept other changes.
        if (Http3Check.FindError(before.Services) is null && Http3Check.FindError(after.Services) is { } missingLibrary)
            yield return missingLibrary;

        if (SessionLogs.ValidateFileChange(before, after) is { } logFailure)
            yield return logFailure;

        foreach (var message in privileges.FindMissing(after).Concat(GeoIpCheck.FindErrors(after.Services, before.Services)))
            yield return message;

        (IPEndPoint? Old, IPEndPoint? New, string Key)[] admin =
        [
            (before.Admin.Pbm.Endpoint, after.Admin.Pbm.Endpoint, "ha.admin.pbm"),
            (before.Admin.Http?.Endpoint, after.Admin.Http?.Endpoint, "ha.admin.http.bind"),
        ];
        foreach (var (old, next, key) in admin)
        {
            if (next is not null && next.Port != old?.Port && StartCheck.FindBindError(next, key) is { } failure)
                yield return failure;
        }

        // Test only the ports that this node does not use yet. Its own listeners can share a port with each other, so only another process
        // can cause a conflict.
        var ports = before.Services.Frontends.SelectMany(frontend => frontend.Binds).Select(bind => bind.Port).ToHashSet();
        foreach (var frontend in after.Services.Frontends.Where(frontend => frontend.Kernel is null))
        {
            foreach (var bind in frontend.Binds.Except(frontend.OptionalBinds).Where(bind => !ports.Contains(bind.Port)))
            {
                if (StartCheck.FindBindError(bind, $"ha.frontends.{frontend.Name}.bind", ignoreNonLocal: true) is { } failure)
                    yield return failure;
            }
        }
    }

    // A member's file may gain or lose a line that only repeats what the node remembers.
    private static bool KeepsValue(string path, HostSettings before, HostSettings after) => after.Admin.Apply is not null && path switch
    {
        "ha.node.name" => before.Services.Node.Name == after.Services.Node.Name,
        "ha.node.interface" => before.Services.Node.Interface == after.Services.Node.Interface,
        "ha.node.address" => before.Services.Node.Address.Equals(after.Services.Node.Address),
        _ => false,
    };
}
