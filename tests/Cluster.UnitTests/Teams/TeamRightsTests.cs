using Cluster.Control.Git;
using Cluster.Control.Identities;
using Cluster.Control.Teams;
using Cluster.Model;
using Cluster.Model.Git;
using Cluster.Model.Identities;
using Xunit;

namespace Cluster.UnitTests.Teams;

/// <summary>The rights of members and Git sources, and their migration from feature level 3.</summary>
public sealed class TeamRightsTests
{
    private const string OfShop = "stack:shop, secret:smtp";

    private TeamScene _scene = new();

    [Fact]
    public void Earlier_scopes_become_personal_teams_with_the_same_rights_and_no_firewall()
    {
        _scene = new(FeatureLevels.Third);
        IdentityRecord gone = _scene.LogIn("bob", "blog");
        Follow("blog", gone);
        _scene.Control.Advance(TimeSpan.FromHours(2));
        IdentityRecord[] ann = [_scene.LogIn("ann", "shop"), _scene.LogIn("ann", "shop"), _scene.LogIn("ann", "wiki")];
        Follow("shop", ann[0]);
        Assert.Empty(_scene.State.Teams);
        Assert.Contains(
            "until all managers",
            _scene.Refusal(t => TeamCommands.Create(t, "shop", new(), [])),
            StringComparison.Ordinal
        );

        _scene.Control.RaiseTo(FeatureLevels.Fourth);
        _scene.Control.Settle();

        Assert.Equal(["user.ann", "user.ann.2", "user.bob"], _scene.State.Teams.Select(static team => team.Name));
        Assert.Equal([OfShop, OfShop, "stack:wiki, secret:smtp"], ann.Select(_scene.RightsOf));
        Assert.DoesNotContain(_scene.State.Teams, static team => team.IsFirewalled);
        _scene.Control.Advance(TimeSpan.FromHours(2));
        Assert.Equal(OfShop, RightsOf("shop"));
        Assert.Contains("has expired", RightsOf("blog"), StringComparison.Ordinal);

        Follow("blog", author: null);
        Assert.Equal("stack:blog, secret:smtp", RightsOf("blog"));
    }

    [Fact]
    public void Updating_a_user_or_one_certificate_changes_nobody_else()
    {
        (IdentityRecord laptop, IdentityRecord server) = (_scene.LogIn("ann", "shop"), _scene.LogIn("ann", "shop"));
        IdentityRecord bob = _scene.LogIn("bob", "shop");
        Follow("shop", laptop);

        _scene.Do(t => new ScopeUpdate { AddedGrants = ["host"] }.ApplyToOne(t, $"{server.Id}"));
        Assert.Equal(
            [OfShop, "stack:shop, host, secret:smtp", OfShop],
            new[] { laptop, server, bob }.Select(_scene.RightsOf)
        );
        Assert.Equal(OfShop, RightsOf("shop"));

        _scene.Do(t => new ScopeUpdate { RemovedGrants = ["secret:smtp"] }.ApplyToName(t, "ann"));
        Assert.Equal(["stack:shop", "stack:shop, host", OfShop], new[] { laptop, server, bob }.Select(_scene.RightsOf));
        Assert.Equal("stack:shop", RightsOf("shop"));
    }

    [Fact]
    public void Members_have_the_present_rights_of_all_their_teams()
    {
        _scene.AddTeam("shop");
        _scene.AddTeam("blog");
        IdentityRecord ann = _scene.LogIn("ann", null, "shop", "blog");
        _scene.Do(t => TeamCommands.Update(t, "blog", new() { AddedGrants = ["priority:5"] }, []));

        Assert.Equal("stack:blog*, stack:shop*, priority:5", _scene.RightsOf(ann));
        Assert.Contains(
            "'cluster auth team update shop'",
            _scene.Refusal(t => new ScopeUpdate { RemovedGrants = ["priority:5"] }.ApplyToName(t, "ann")),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("name")]
    [InlineData("id")]
    [InlineData("all")]
    public void A_source_outlasts_its_authors_session_but_not_a_revocation(string target)
    {
        _scene.AddTeam("shop");
        IdentityRecord ann = _scene.LogIn("ann", null, "shop");
        Follow("shop", ann);
        _scene.Control.Change(t => t.Put(t.GetIdentity(ann.Id)! with { Revocation = new(t.Now, "user:ann") }));
        _scene.Control.Sleep(TimeSpan.FromDays(60));
        _scene.LogIn("bob", null, "shop"); // each new record removes old ones
        Assert.Equal("stack:shop*", RightsOf("shop"));

        _scene.Do(t =>
            target switch
            {
                "name" => RevocationCommands.RevokeName(t, "ann", force: false),
                "id" => RevocationCommands.RevokeOne(t, $"{ann.Id}"),
                _ => RevocationCommands.RevokeAll(t),
            }
        );
        Assert.Contains(
            "user ann, who made the stack follow Git, was revoked",
            RightsOf("shop"),
            StringComparison.Ordinal
        );

        Follow("shop", author: null);
        Assert.Equal("stack:shop*", RightsOf("shop"));
    }

    [Fact]
    public void A_team_stays_while_anything_has_its_rights()
    {
        _scene.AddTeam("shop");
        Follow("shop", _scene.LogIn("ann", null, "shop"));
        Assert.Contains(
            "user ann is in it",
            _scene.Refusal(t => TeamCommands.Remove(t, "shop")),
            StringComparison.Ordinal
        );

        _scene.Control.Sleep(TimeSpan.FromHours(2));
        Assert.Contains(
            "stack shop follows Git",
            _scene.Refusal(t => TeamCommands.Remove(t, "shop")),
            StringComparison.Ordinal
        );

        _scene.Do(t => GitSourceCommands.Unfollow(t, t.FindStackByName("shop")!.Id));
        _scene.Do(t => TeamCommands.Remove(t, "shop"));
        Assert.Empty(_scene.State.Teams);
    }

    [Fact]
    public void A_personal_team_goes_with_the_last_record_of_its_user()
    {
        _scene.LogIn("ann", "shop");
        _scene.Control.Sleep(TimeSpan.FromDays(2));
        _scene.LogIn("bob", "blog");
        Assert.Equal("user.bob", Assert.Single(_scene.State.Teams).Name);
    }

    private void Follow(string stack, IdentityRecord? author)
    {
        GitSource source = new() { Url = "https://git.example.org/app.git", Files = ["compose.yml"] };
        _scene.Do(t => GitSourceCommands.Follow(t, stack, source, _scene.Control.Ids, author?.Id.ToString() ?? ""));
    }

    private string RightsOf(string stack)
    {
        Result<AccessScope> scope = GitAuthors.ScopeOf(
            _scene.State,
            _scene.State.FindStackByName(stack)!.Git!,
            _scene.Control.Now
        );
        return scope.Error?.Message ?? $"{scope.Value}";
    }
}
