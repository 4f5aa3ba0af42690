using HaActors.Net.Common;

namespace HaActors.Net.Htaccess;

/// <summary>The clients that an .htaccess file refuses.</summary>
/// <param name="Status">403, 404 or 410.</param>
/// <param name="Reason">A sentence without its full stop. The folder's owner chose the names in it.</param>
internal sealed record ClientRefusal(int Status, ClientTest Clients, string Reason);

/// <summary>What restricts the result of one lookup, for any client. Later releases must keep its format for old workers.</summary>
/// <param name="Refusals">The first one that matches decides.</param>
/// <param name="PhpOffIn">The file that turns PHP off for the script; otherwise empty.</param>
/// <param name="IsUpload">True for a script in a folder named uploads.</param>
internal sealed record Verdict(ClientRefusal[] Refusals, string PhpOffIn = "", bool IsUpload = false)
{
    /// <summary>Equal for equal verdicts, and never 0. The broker sends it in place of the verdict.</summary>
    public ulong ComputeId()
    {
        var hash = StableHash.Compute(PhpOffIn, seed: IsUpload ? ulong.MaxValue : 0);
        foreach (var refusal in Refusals)
            hash = StableHash.Compute(refusal.Reason, seed: StableHash.Mix(hash + (ulong)refusal.Status) + refusal.Clients.Hash);
        return hash | 1;
    }

    public static Verdict Read(BinaryReader reader)
    {
        var refusals = new ClientRefusal[reader.ReadInt32()];
        for (var i = 0; i < refusals.Length; i++)
            refusals[i] = new ClientRefusal(reader.ReadInt32(), ClientTest.Read(reader), reader.ReadString());
        return new Verdict(refusals, reader.ReadString(), reader.ReadBoolean());
    }

    public void WriteTo(BinaryWriter writer)
    {
        writer.Write(Refusals.Length);
        foreach (var refusal in Refusals)
        {
            writer.Write(refusal.Status);
            refusal.Clients.WriteTo(writer);
            writer.Write(refusal.Reason);
        }

        writer.Write(PhpOffIn);
        writer.Write(IsUpload);
    }
}
