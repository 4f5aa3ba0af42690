using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Wraps libnftables(3), the library behind the nft program, with a socket that stays open. Tables with the "owner" flag belong to that
/// socket. No other program can change or remove them, and the kernel removes them when the socket closes, however the process ends. Not
/// thread-safe; the socket belongs to the network namespace of the creating thread.
/// </summary>
internal sealed unsafe partial class NftLibrary : IDisposable
{
    private const string Library = "libnftables.so.1";

    /// <summary>
    /// The highest acceptable descriptor number. It is below the select(2) limit of 1023, with a margin for descriptors that other threads
    /// open concurrently.
    /// </summary>
    private const int MaxDescriptor = 960;

    // Serializes all calls, because the library keeps some state, such as interface names, for the whole process.
    private static readonly Lock Gate = new();

    // Closed contexts that cannot be freed yet. In version 0.9.8, freeing a context also frees a table that all contexts use, and only
    // creating a context replaces that table. So each is freed just before another is created.
    private static readonly Stack<nint> Retired = [];

    private nint _context;
    private string? _version;

    /// <param name="inherited">The socket of this process's previous program, whose tables this object then owns; or negative.</param>
    /// <exception cref="LinuxException">No low descriptor is available, or the kernel lacks nftables.</exception>
    public NftLibrary(int inherited = -1)
    {
        lock (Gate)
        {
            // The library terminates the process if it cannot open a socket, or gets one above 1023, the limit of select(2). Opening this
            // socket first tests for both problems, because it gets about the same descriptor number as the library will. The library keeps
            // its socket, so create this object before clients connect.
            QuerySocket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
            if (QuerySocket.Fd > MaxDescriptor)
            {
                QuerySocket.Dispose();
                throw new LinuxException("nft_ctx_new", Errno.TooManyFiles);
            }

            if (Retired.TryPop(out var retired))
                nft_ctx_free(retired);
            var others = FindNetfilterSockets().ToHashSet();
            _context = nft_ctx_new(0);      // NFT_CTX_DEFAULT, nftables/libnftables.h
            Descriptor = FindNetfilterSockets().Except(others).DefaultIfEmpty(-1).First();
            FileDescriptor.SetCloseOnExec(Descriptor);
            // The library neither binds its socket nor keeps any state about it, so it works with another one under the same number.
            if (inherited >= 0)
                _ = FileDescriptor.TryReplace(Descriptor, inherited);
            _ = nft_ctx_buffer_output(_context);
            _ = nft_ctx_buffer_error(_context);
        }
    }

    /// <summary>The socket descriptor, or negative if unknown. The tables exist as long as any process has it open.</summary>
    public int Descriptor { get; }

    /// <summary>A second socket, for queries that bypass the library.</summary>
    public NetlinkSocket QuerySocket { get; }

    /// <summary>Whether the library is installed.</summary>
    public static bool IsInstalled { get; } = NativeLibrary.TryLoad(Library, out _);

    // The function came with version 1.0.2, whose contexts share nothing.
    private static bool CanFreeContexts { get; } =
        NativeLibrary.TryLoad(Library, out var library) && NativeLibrary.TryGetExport(library, "nft_ctx_get_optimize", out _);

    /// <summary>Runs an action while no transaction is in progress, so that no socket has unread replies.</summary>
    public static void WhileIdle(Action action)
    {
        lock (Gate)
            action();
    }

    /// <summary>Runs a script as one kernel transaction.</summary>
    /// <param name="output">The output of nft, including errors.</param>
    /// <returns>True if the transaction succeeded.</returns>
    public bool TryRun(string script, out string output)
    {
        lock (Gate)
        {
            output = "the nftables context is closed";
            if (_context == 0)
                return false;
            var succeeded = nft_run_cmd_from_buffer(_context, script) == 0;
            output = ReadCString(nft_ctx_get_output_buffer(_context)) + ReadCString(nft_ctx_get_error_buffer(_context));
            return succeeded;
        }
    }

    /// <summary>The library's version, which it reveals only in JSON output.</summary>
    public string ReadVersion()
    {
        const uint json = 1 << 4;       // NFT_CTX_OUTPUT_JSON
        lock (Gate)
        {
            if (_version is null && _context != 0)
            {
                nft_ctx_output_set_flags(_context, json);
                _ = TryRun("list tables arp", out var output);
                nft_ctx_output_set_flags(_context, 0);
                _version = VersionField().Match(output) is { Success: true } match ? match.Groups[1].Value : null;
            }

            return _version ?? "of unknown version";
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            if (_context != 0 && CanFreeContexts)
                nft_ctx_free(_context);
            else if (_context != 0)
                Retire();
            _context = 0;
            QuerySocket.Dispose();
        }
    }

    /// <summary>Closes the socket, but keeps its number in use, because the library closes that when the context is freed.</summary>
    private void Retire()
    {
        _ = FileDescriptor.TryReplace(Descriptor, QuerySocket.Fd);
        Retired.Push(_context);
    }

    /// <summary>Scans for netfilter sockets, because the library does not expose its own.</summary>
    private static IEnumerable<int> FindNetfilterSockets() =>
        Enumerable.Range(0, 1024).Where(fd => NetlinkSocket.HasProtocol(NetlinkSocket.Netfilter, fd));

    private static string ReadCString(nint buffer) => Marshal.PtrToStringUTF8(buffer) ?? "";

    [GeneratedRegex("\"version\": *\"([^\"]+)")]
    private static partial Regex VersionField();

    // As nftables/libnftables.h declares them.
    [LibraryImport(Library)]
    private static partial void nft_ctx_output_set_flags(nint context, uint flags);

    [LibraryImport(Library)]
    private static partial nint nft_ctx_new(uint flags);

    [LibraryImport(Library)]
    private static partial void nft_ctx_free(nint context);

    [LibraryImport(Library)]
    private static partial int nft_ctx_buffer_output(nint context);

    [LibraryImport(Library)]
    private static partial int nft_ctx_buffer_error(nint context);

    [LibraryImport(Library)]
    private static partial nint nft_ctx_get_output_buffer(nint context);

    [LibraryImport(Library)]
    private static partial nint nft_ctx_get_error_buffer(nint context);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int nft_run_cmd_from_buffer(nint context, string script);
}
