namespace HaActors.Net.Native;

/// <summary>The Linux error numbers that the code distinguishes: include/uapi/asm-generic/errno-base.h and errno.h.</summary>
internal static class Errno
{
    public const int NotPermitted = 1;              // EPERM
    public const int NoEntry = 2;                   // ENOENT
    public const int NoProcess = 3;                 // ESRCH
    public const int Interrupted = 4;               // EINTR
    public const int BadDescriptor = 9;             // EBADF
    public const int Again = 11;                    // EAGAIN, EWOULDBLOCK
    public const int OutOfMemory = 12;              // ENOMEM
    public const int AccessDenied = 13;             // EACCES
    public const int Exists = 17;                   // EEXIST
    public const int NoDevice = 19;                 // ENODEV
    public const int NotAFolder = 20;               // ENOTDIR
    public const int Invalid = 22;                  // EINVAL
    public const int TooManyFilesInSystem = 23;     // ENFILE
    public const int TooManyFiles = 24;             // EMFILE
    public const int NameTooLong = 36;              // ENAMETOOLONG
    public const int TooManyLinks = 40;             // ELOOP
    public const int FamilyNotSupported = 97;       // EAFNOSUPPORT
    public const int AddressInUse = 98;             // EADDRINUSE
    public const int AddressNotAvailable = 99;      // EADDRNOTAVAIL
    public const int ConnectionReset = 104;         // ECONNRESET
    public const int NoBufferSpace = 105;           // ENOBUFS
    public const int ConnectionRefused = 111;       // ECONNREFUSED
    public const int InProgress = 115;              // EINPROGRESS

    /// <summary>Whether a connection failed for lack of a local resource. EADDRNOTAVAIL means that no port is free (connect(2)).</summary>
    public static bool IsOutOfResources(int error) =>
        error is TooManyFiles or TooManyFilesInSystem or OutOfMemory or NoBufferSpace or AddressNotAvailable;
}
