using Cluster.Control.Identities;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Identities;

/// <summary>The decisions about the records of identities. The scene's clock stands still unless a test moves it.</summary>
public sealed class IdentityRecordTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void A_revoked_name_covers_earlier_and_unrecorded_certificates_but_not_later_ones()
    {
        IdentityRecord earlier = Record(NewRecord("ann"));
        IdentityRecord other = Record(NewRecord("bob"));
        _scene.Do(transaction => RevocationCommands.RevokeName(transaction, "ann", force: false));
        IdentityRecord later = Record(NewRecord("ann"));
        IdentityRecord seenLater = Record(NewRecord("ann", IdentityOrigin.Unrecorded));

        Assert.Equal([false, false, false], new[] { earlier, seenLater, NewRecord("ann") }.Select(IsAccepted));
        Assert.Equal([true, true, true], new[] { later, other, NewRecord("bob") }.Select(IsAccepted));
    }

    [Fact]
    public void A_revoked_person_cannot_log_in_under_any_name_until_unblocked()
    {
        IdentityRecord login = Record(NewRecord("ann", IdentityOrigin.Oidc) with { Subject = "provider 17" });
        _scene.Do(transaction => RevocationCommands.RevokeName(transaction, "ann", force: false));

        IdentityRecord renamed = NewRecord("ann.smith", IdentityOrigin.Oidc) with { Subject = "provider 17" };
        Assert.Contains("'cluster cert unblock ann'", Refusal(renamed).Message, StringComparison.Ordinal);
        Assert.Equal(ErrorKind.PermissionDenied, Refusal(NewRecord("Ann", IdentityOrigin.Link)).Kind);
        Record(NewRecord("bob", IdentityOrigin.Link));

        _scene.Do(transaction => RevocationCommands.UnblockLogins(transaction, "ann"));
        Assert.True(IsAccepted(Record(renamed)));
        Assert.False(IsAccepted(login));
    }

    [Fact]
    public void A_session_that_a_restore_has_forgotten_is_refused() =>
        Assert.False(IsAccepted(NewRecord("corp:ann", IdentityOrigin.Oidc)));

    [Fact]
    public void A_person_is_revoked_by_the_address_that_the_provider_has()
    {
        string name = Cluster.Model.Login.LoginNames.Of("corp", "eve+ops@example.com");
        IdentityRecord login = Record(NewRecord(name, IdentityOrigin.Oidc));
        _scene.Do(transaction => RevocationCommands.RevokeName(transaction, "corp:Eve+ops@example.com", force: false));
        Assert.False(IsAccepted(login));
    }

    [Fact]
    public void Revoking_everybody_blocks_no_login()
    {
        IdentityRecord login = Record(NewRecord("ann", IdentityOrigin.Oidc));
        _scene.Do(RevocationCommands.RevokeAll);
        Assert.False(IsAccepted(login));
        Assert.False(IsAccepted(NewRecord("unrecorded")));
        Assert.True(IsAccepted(Record(NewRecord("ann", IdentityOrigin.Oidc))));
    }

    [Fact]
    public void An_administrator_who_is_revoked_during_the_signing_issues_nothing()
    {
        IdentityRecord administrator = Record(NewRecord("ann"));
        _scene.Do(transaction => RevocationCommands.RevokeOne(transaction, administrator.Id.ToString()));
        IdentityRecord issued = NewRecord("bob") with { IssuedBy = "user:ann", IssuerId = administrator.Id };
        Assert.Equal(ErrorKind.PermissionDenied, Refusal(issued).Kind);
    }

    [Fact]
    public void Prunes_expired_records_but_keeps_a_revoked_one_for_long()
    {
        Record(NewRecord("ci", IdentityOrigin.CiToken));
        Record(NewRecord("ann"));
        IdentityRecord revoked = Record(NewRecord("bob"));
        _scene.Do(transaction => RevocationCommands.RevokeOne(transaction, revoked.Id.ToString()));

        _scene.Sleep(TimeSpan.FromDays(2));
        Record(NewRecord("carl"));
        Assert.Equal(["ann", "bob", "carl"], _scene.State.Identities.Select(record => record.Name));

        _scene.Sleep(TimeSpan.FromDays(365));
        Record(NewRecord("dora"));
        Assert.Equal(["bob", "dora"], _scene.State.Identities.Select(record => record.Name));
    }

    [Fact]
    public void Logins_cannot_fill_the_table()
    {
        Fill(IdentityRecording.MaxLoginsOfName, _ => "runaway");
        Assert.Equal(ErrorKind.LimitExceeded, Refusal(NewRecord("runaway", IdentityOrigin.CiToken)).Kind);
        Record(NewRecord("ci", IdentityOrigin.CiToken));

        Fill(IdentityRecording.MaxRecordsForLogins - _scene.State.CountOf(Table.Identities), number => $"ci-{number}");
        Assert.Equal(ErrorKind.LimitExceeded, Refusal(NewRecord("ann", IdentityOrigin.Oidc)).Kind);
        Record(NewRecord("ann"));

        _scene.Sleep(TimeSpan.FromHours(2));
        Record(NewRecord("ann", IdentityOrigin.Oidc));
        Assert.Equal(IdentityRecording.MaxRecordsForLogins, _scene.State.CountOf(Table.Identities));
    }

    [Fact]
    public void Stores_nothing_while_a_manager_of_a_release_may_be_there()
    {
        ControlScene old = new(featureLevel: FeatureLevels.Second);
        ClusterError[] errors =
        [
            old.Refuses(transaction => IdentityRecording.Record(transaction, NewRecord("ann"), "")),
            old.Refuses(transaction => RevocationCommands.RevokeName(transaction, "ann", force: true)),
            old.Refuses(transaction => RevocationCommands.RevokeOne(transaction, "1")),
            old.Refuses(RevocationCommands.RevokeAll),
            old.Refuses(transaction => new ScopeUpdate { AddedStacks = ["shop"] }.ApplyToName(transaction, "ann")),
        ];
        Assert.All(errors, error =>
            Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal)
        );

        old.Change(RevocationCommands.RevokeAllAfterRestore);
        Assert.NotNull(IdentityRules.RevocationOf(old.State, "ann", record: null));
    }

    private IdentityRecord NewRecord(string name, IdentityOrigin origin = IdentityOrigin.CertIssue) =>
        new()
        {
            Id = new(_scene.Ids.Next()),
            Name = name,
            Origin = origin,
            ExpiresAt = _scene.Now + TimeSpan.FromHours(1),
        };

    private IdentityRecord Record(IdentityRecord record)
    {
        Assert.True(_scene.Do(transaction => IdentityRecording.Record(transaction, record, "")));
        return record;
    }

    private ClusterError Refusal(IdentityRecord record) =>
        _scene.Refuses(transaction => IdentityRecording.Record(transaction, record, ""));

    private bool IsAccepted(IdentityRecord record) =>
        IdentityRules.WhyRefused(_scene.State, new UserIdentity(default, record.Name, record.Role), record.Id) is null;

    private void Fill(int count, Func<int, string> nameOf) =>
        _scene.Change(transaction =>
        {
            for (int number = 0; number < count; number++)
            {
                transaction.Put(NewRecord(nameOf(number), IdentityOrigin.CiToken));
            }
        });
}
