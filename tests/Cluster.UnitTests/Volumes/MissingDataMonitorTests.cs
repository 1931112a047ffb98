using Cluster.Api.Codec;
using Cluster.Control.Volumes;
using Cluster.Manager.Api;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.UnitTests.Metrics;
using Xunit;
using static Cluster.UnitTests.Volumes.VolumeScene;

namespace Cluster.UnitTests.Volumes;

public sealed class MissingDataMonitorTests
{
    private const string Missing =
        "data-missing on a: lacks the data of db.1; 'cluster explain db' shows how to recover it";

    private readonly VolumeScene _scene = new();
    private readonly MissingDataMonitor _monitor = new();
    private readonly List<string> _events = [];

    public MissingDataMonitorTests() => _scene.Scale(0);

    [Fact]
    public void Reports_data_that_vanishes_and_returns_also_for_a_stopped_service()
    {
        _scene.Report(_scene.A);
        Scan(times: 5);
        Assert.Equal(1, Metric());
        Assert.Equal(_scene.Claim, ClaimCodec.ToModel(ClaimCodec.ToProto(_scene.Claim)));

        _scene.Report(_scene.A, Live(First));
        Scan(times: 5);
        Assert.Equal(0, Metric());
        Assert.Equal([Missing, "data-resolved on a: is available to db.1 again"], _events);
    }

    [Fact]
    public void Reports_other_data_under_the_same_name()
    {
        _scene.Report(_scene.A, Live(Other));
        Scan(times: 2);
        Assert.Equal([Missing], _events);
    }

    [Fact]
    public void Reports_data_whose_node_was_removed_until_it_is_released()
    {
        _scene.Remove(_scene.A);
        _scene.Scale(1);
        Scan(times: 2);
        Assert.Equal(1, Metric());

        Watch(_scene.Release);
        Assert.Equal(0, Metric());
        Assert.Equal([Missing, "data-resolved on a: was released by db.1"], _events);
    }

    [Fact]
    public void Ignores_a_volume_that_the_service_no_longer_mounts()
    {
        _scene.Report(_scene.A);
        Scan(times: 2);
        WorkingTransaction transaction = new(_scene.Control.State, _scene.Control.Now);
        ServiceRecord db = transaction.FindServiceByName("db")!;
        VolumeClaim claim = _scene.Claim;
        Assert.True(MissingDataMonitor.IsMissing(transaction, claim));

        transaction.Put(db with { Spec = db.Spec with { Container = db.Spec.Container with { Mounts = [] } } });

        Assert.False(MissingDataMonitor.IsMissing(transaction, claim));
        Assert.False(global::Cluster.Manager.Api.ControlService.Describe(transaction, claim).IsServiceThere);
    }

    [Fact]
    public void Ignores_a_report_that_is_only_late()
    {
        _scene.Report(_scene.A);
        Scan(times: 1);
        _scene.Report(_scene.A, Live(First));
        Scan(times: 3);
        Assert.Empty(_events);
    }

    [Fact]
    public void Data_that_is_back_is_no_problem_before_the_next_scan()
    {
        _scene.Report(_scene.A);
        Scan(times: 2);
        Assert.True(MissingDataMonitor.IsMissing(_scene.Control.State, _scene.Claim));

        _scene.Report(_scene.A, Live(First));
        Assert.False(MissingDataMonitor.IsMissing(_scene.Control.State, _scene.Claim));
    }

    [Fact]
    public void Reports_only_the_data_that_a_restore_has_not_brought_in_the_end()
    {
        SetRestore(new("abc"));
        _scene.Report(_scene.A);
        Scan(times: 5);
        Assert.Empty(_events);

        SetRestore(new("abc") { HasData = true });
        Scan(times: 2);
        Assert.Equal([Missing], _events);
    }

    private void SetRestore(PendingRestore restore) =>
        _scene.Control.Change(tx => tx.Put(tx.Cluster! with { Spec = tx.Cluster.Spec with { Restore = restore } }));

    private void Scan(int times)
    {
        for (int scan = 0; scan < times; scan++)
        {
            _scene.Control.Advance(TimeSpan.FromSeconds(10));
            VolumeClaimKey[] keys = _monitor.Scan(_scene.Control.State, _scene.Control.Now);
            Watch(() => _scene.Control.Change(transaction => MissingDataMonitor.Mark(transaction, keys)));
        }
    }

    private void Watch(Action change)
    {
        VolumeClaim before = _scene.Claim;
        change();
        ChangeBatch batch = new(0, 1, _scene.Control.Now, "volumes", [Change.Of(before, _scene.Claim)]);
        _events.AddRange(
            from one in new WatchEvents(new() { WithVolumes = true }).Of(batch)
            select $"{one.Volume.Event.Action} on {one.Volume.NodeName}: {one.Volume.Event.Message}"
        );
    }

    private double Metric()
    {
        MetricsText text = new();
        VolumeMetrics.WriteMissingData(text, _scene.Control.State);
        return new ReadMetrics(text)["""cluster_volume_data_missing{volume="data",service="db"}"""];
    }
}
