using System.Globalization;
using HaActors.Actors.Common;
using HaActors.Host.Commands;
using HaActors.Host.Joining;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>Executes <c>cluster revoke</c>. Only the node that has issued a token knows it, so all nodes must respond.</summary>
internal sealed class TokenRevoker(Invitations own, IRolloutNetwork network, IRolloutNode node)
{
    /// <param name="id">A <see cref="JoinToken.Id"/>, or <see cref="Invitations.All"/>.</param>
    public async Task<(int Count, CommandResult Result)> RevokeAsync(string id, NodeConfiguration settings)
    {
        var count = own.Revoke(id);
        var roster = await node.GetRosterAsync(settings);
        var members = network.Members;
        var peers = members.Where(member => member.Name != settings.Node.Name).ToList();
        var responses = await Task.WhenAll(peers.Select(peer => network.SendAsync(peer, new RolloutRequest.Revoke(id))));
        count += responses.Where(each => each.Error is null).Sum(each => int.Parse(each.Text, CultureInfo.InvariantCulture));
        // A node that was stopped may have started again behind a partition.
        List<string> unreached =
        [
            .. roster.Expected.Concat(roster.Stopped).ExceptBy(members.Select(member => member.Endpoint), each => each.Endpoint)
                .Where(each => each.Name != settings.Node.Name).Select(each => each.Name),
            .. peers.Where((_, i) => responses[i].Error is not null).Select(peer => peer.Name),
        ];
        var text = count == 1 ? "revoked 1 token" : $"revoked {count} tokens";
        var isFound = id != Invitations.All && count > 0;
        if (!isFound && unreached.Count > 0)
        {
            text += $", but {NameList.Format(unreached)} did not confirm. If such a node is stopped, its tokens have ended and nothing "
                + "is left to do. If it runs, they stay valid until they expire: run this command there too.";
            return (count, new CommandResult(false, text));
        }

        return isFound || id == Invitations.All
            ? (count, new CommandResult(true, text) { Changed = count > 0 })
            : (count, new CommandResult(false, "no node has such a token: it is used or expired"));
    }
}
