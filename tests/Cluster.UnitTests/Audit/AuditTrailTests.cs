using System.Net;
using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model;
using Cluster.Model.Audit;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Audit;

public sealed class AuditTrailTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void A_flood_of_denials_pushes_out_only_older_denials()
    {
        Append(NewEntry(AuditKind.Exec, "user:ann"), NewEntry(AuditKind.Denied, "user:first"));
        _scene.Sleep(TimeSpan.FromMinutes(1));
        Append([.. Enumerable.Range(0, 300).Select(_ => NewEntry(AuditKind.Denied, AuditEntry.Anonymous))]);
        Assert.Equal(AuditEntry.LimitOf(AuditQuota.Anonymous), _scene.State.CountAuditEntries(AuditQuota.Anonymous));
        Assert.Single(_scene.State.AuditEntriesOf(AuditQuota.Denials));

        Append([.. Enumerable.Range(0, 2_100).Select(_ => NewEntry(AuditKind.Denied, "user:bob"))]);
        Assert.Equal(AuditEntry.LimitOf(AuditQuota.Denials), _scene.State.CountAuditEntries(AuditQuota.Denials));
        Assert.DoesNotContain(_scene.State.AuditEntries, entry => entry.Actor == "user:first");
        Assert.Single(_scene.State.AuditEntriesOf(AuditQuota.Execs));
    }

    [Fact]
    public void A_new_entry_removes_those_that_are_too_old()
    {
        Append(NewEntry(AuditKind.Exec, "user:ann"));
        _scene.Sleep(AuditEntry.MaxAge + TimeSpan.FromMinutes(1));
        Append(NewEntry(AuditKind.Login, "user:bob"));
        Assert.Equal("user:bob", Assert.Single(_scene.State.AuditEntries).Actor);
    }

    [Fact]
    public void Dates_entries_by_the_leaders_clock_and_merges_repetitions()
    {
        ClusterTime wrong = _scene.Now + TimeSpan.FromDays(400);
        AuditEntry entry = NewEntry(AuditKind.Denied, "user:ann") with { At = wrong, LastAt = wrong, Count = 3 };
        _scene.Change(transaction =>
            AuditCommands.AppendObserved(transaction, [entry, entry], wrong + TimeSpan.FromSeconds(2))
        );
        AuditEntry stored = Assert.Single(_scene.State.AuditEntries);
        Assert.Equal((TimeSpan.FromSeconds(2), 6), (_scene.Now - stored.At, stored.Count));
    }

    [Fact]
    public void Control_characters_stay_text()
    {
        string command = AuditText.OfCommand(["sh", "-c", "a\u001b[2J\n\tb\u202e 'c'", new string('x', 5_000)]);
        Append(NewEntry(AuditKind.Exec, "user:ann") with { Detail = command });
        string detail = Assert.Single(_scene.State.AuditEntries).Detail;
        Assert.StartsWith(@"sh -c 'a\u001b[2J\n\u0009b\u202e '\''c'\''' xxx", detail, StringComparison.Ordinal);
        Assert.Equal(1024, detail.Length);
    }

    [Theory]
    [InlineData(FeatureLevels.Second, 0)]
    [InlineData(FeatureLevels.Third, 1)]
    public void A_change_by_root_keeps_the_name_of_the_node(int level, int entries)
    {
        ControlScene scene = new(featureLevel: level);
        NodeId manager = scene.AddNode("m1");
        NodeId worker = scene.AddNode("w1");
        WorkingTransaction transaction = new(scene.State, scene.Now) { Actor = $"local:{manager}" };

        Assert.True(
            ChangeAudit
                .Around(transaction.Actor, "node.remove", one => NodeCommands.Remove(one, worker, force: true))(
                    transaction
                )
                .IsOk
        );

        Assert.Equal(
            Enumerable.Repeat(("local:m1", "node.remove", "node w1"), entries),
            transaction.AuditEntries.Select(entry => (entry.Actor, entry.Action, entry.Target))
        );
    }

    [Fact]
    public async Task A_manager_sends_a_flood_as_small_batches_that_count_everything()
    {
        SetClock clock = new();
        clock.Ahead = TimeSpan.FromMinutes(1 - clock.GetUtcNow().Minute); // merged entries end with the hour
        AuditTrail trail = new(new SystemIds(), clock);
        for (int number = 0; number < 1_000; number++)
        {
            trail.Record(new Caller { Address = new IPAddress(number) }, AuditKind.Denied, "login", $"user {number}");
            trail.Record(new Caller { User = "bob" }, AuditKind.Denied, "CreateService", $"service {number}");
        }

        trail.Record(new Caller { User = "ann" }, AuditKind.Exec, "exec", "task web.1", "sh");

        System.Collections.Concurrent.ConcurrentQueue<IReadOnlyList<AuditEntry>> batches = [];
        using CancellationTokenSource stop = new();
        Task running = trail.RunAsync(Store, stop.Token);
        await NodeDaemon.UntilAsync(() => batches.Count == 3);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Assert.Equal(
            [(1, 1), (1, 1_000), (101, 1_000)],
            batches.Select(batch => (batch.Count, (int)batch.Sum(entry => entry.Count))).Order()
        );

        Task Store(IReadOnlyList<AuditEntry> batch, CancellationToken ct)
        {
            batches.Enqueue(batch);
            return Task.CompletedTask;
        }
    }

    private AuditEntry NewEntry(AuditKind kind, string actor) =>
        new()
        {
            Id = new(_scene.Ids.Next()),
            At = _scene.Now,
            LastAt = _scene.Now,
            Kind = kind,
            Actor = actor,
        };

    private void Append(params AuditEntry[] entries) =>
        _scene.Change(transaction => AuditCommands.AppendObserved(transaction, entries, _scene.Now));
}
