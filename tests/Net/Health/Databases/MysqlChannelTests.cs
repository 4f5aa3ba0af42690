using System.Text;
using HaActors.Net.Health.Databases;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>The channel has read beyond its applied position, and its SQL thread or coordinator has read the whole relay log.</summary>
public sealed class MysqlChannelTests
{
    [Theory]
    [InlineData(true, "a:1-4", "a:1-3")]
    [InlineData(true, "a:1-4", "a:1-2:4")]
    [InlineData(true, "a:1-4:tag:1", "a:1-4")]
    [InlineData(false, "a:3-4", "b:1-9,\na:1-4")]
    [InlineData(false, "a:2:tag:1", "a:1-4:tag:1-2")]
    [InlineData(false, "", "a:1-4")]
    public void Mysql_has_a_backlog_until_each_retrieved_gtid_is_executed(bool hasBacklog, string retrieved, string executed) =>
        Assert.Equal(hasBacklog, HasBacklog("ON", "4", ("Retrieved_Gtid_Set", retrieved), ("Executed_Gtid_Set", executed)));

    [Theory]
    [InlineData(true, "4", "Slave_Pos", "0-1-9")]
    [InlineData(false, "4", "Slave_Pos", "0-1-8")]
    [InlineData(true, "4", "No", "")]
    [InlineData(false, "0", "No", "")]
    public void Parallel_workers_are_idle_only_if_gtids_show_it(bool hasBacklog, string workers, string mode, string received) =>
        Assert.Equal(hasBacklog, HasBacklog(null, workers, ("Using_Gtid", mode), ("Gtid_IO_Pos", received), ("Gtid_Replica_Pos", "0-1-8")));

    private static bool HasBacklog(string? gtidMode, string workers, params (string Name, string Value)[] columns)
    {
        (string Name, string Value)[] all =
        [
            ("Source_Log_File", "bin.000001"), ("Read_Source_Log_Pos", "900"), ("Relay_Source_Log_File", "bin.000001"),
            ("Exec_Source_Log_Pos", "400"), ("Replica_SQL_Running_State", "Replica has read all relay log"), .. columns,
        ];
        var row = Encoding.ASCII.GetBytes(string.Concat(all.Select(column => (char)column.Value.Length + column.Value)));
        return new MysqlChannel([.. all.Select(column => column.Name)], row).HasBacklog(name => name == "gtid_mode" ? gtidMode : workers);
    }
}
