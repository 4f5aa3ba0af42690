using HaActors.Host.Cli.Setup;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli.Setup;

public sealed class InstalledHaproxyTests
{
    [Theory]
    [InlineData("echo 'HAProxy version 3.3.0-7832fb2 2025/11/26 - https://haproxy.org/'; echo Status: stable", "3.3.0")]
    [InlineData("echo 'HA-Proxy version 1.8.27 2020/11/06'", "1.8.27")]
    [InlineData("echo 'HAProxy version 3.10-dev2'", "3.10")]
    [InlineData("echo 'libssl.so.1.1 is missing' >&2; exit 127", null)]
    public void Version_is_read_from_the_program(string script, string? expected)
    {
        using var files = new TempFiles();
        var program = files.Write("haproxy", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        Assert.Equal(expected, InstalledHaproxy.ReadVersion(program)?.ToString());
    }
}
