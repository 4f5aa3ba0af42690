using System.Diagnostics;
using System.Globalization;

namespace HaActors.Bench;

/// <summary>Other programs that the bench starts.</summary>
internal static class Tools
{
    private const int ReservedDescriptors = 500;

    /// <summary>
    /// Ensures that a program is installed. As root, installs its Debian package; otherwise reports which package is needed.
    /// </summary>
    public static void EnsureInstalled(string program, string package)
    {
        if (FindProgram(program) is not null)
            return;
        if (!Environment.IsPrivilegedProcess || FindProgram("apt-get") is null)
            throw new BenchException($"{program} is missing: install the package {package}");
        Console.Error.WriteLine($"bench: installing {package}");
        RunAndReadOutput("apt-get", "install", "-y", "-q", package);
        if (FindProgram(program) is null)
            throw new BenchException($"{program} is missing even after apt-get install {package}");
    }

    /// <summary>Runs a program to its end and returns what it wrote.</summary>
    public static string RunAndReadOutput(string program, params string[] arguments)
    {
        using var process = Start(program, arguments);
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
            throw new BenchException($"{program} {string.Join(' ', arguments)}: {errors.Result.Trim()}");
        return output;
    }

    /// <summary>Compiles one of the C programs into a folder, and returns its path.</summary>
    public static string Compile(string folder, string name, params string[] libraries)
    {
        var program = Path.Combine(folder, name);
        var source = Path.Combine(AppContext.BaseDirectory, "Proxy", "Programs", $"{name}.c");
        RunAndReadOutput("cc", ["-O2", "-o", program, source, .. libraries]);
        return program;
    }

    /// <summary>Starts a program with redirected streams. It is killed when this process exits.</summary>
    public static Process Start(string program, params string[] arguments)
    {
        var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        }) ?? throw new BenchException($"{program} did not start");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Stop(process);
        return process;
    }

    /// <summary>Starts a program on the given CPUs.</summary>
    /// <param name="processors">A CPU list in taskset(1) syntax.</param>
    public static Process StartOnCpus(string processors, params string[] command) => Start("taskset", ["-c", processors, .. command]);

    /// <summary>
    /// Returns how many connections a proxy can have, counting both client and server connections. Each uses a descriptor, and some
    /// descriptors are reserved for the proxy itself.
    /// </summary>
    public static int MaxConnections()
    {
        var line = File.ReadLines("/proc/self/limits").First(each => each.StartsWith("Max open files", StringComparison.Ordinal));
        var hard = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[4];
        return Math.Min(hard == "unlimited" ? int.MaxValue : int.Parse(hard, CultureInfo.InvariantCulture), 60_000) - ReservedDescriptors;
    }

    /// <summary>Kills a program unless it has already exited.</summary>
    public static void Stop(Process process)
    {
        try
        {
            process.Kill();
            process.WaitForExit();
        }
        catch (InvalidOperationException)
        {
            // The process has exited and been disposed.
        }
    }

    /// <summary>Returns the path of a program or of a file with an absolute name; null if it is missing.</summary>
    public static string? FindProgram(string program) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin".Split(':')
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);
}
