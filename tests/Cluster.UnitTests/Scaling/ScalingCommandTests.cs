using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Scaling;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scaling;

/// <summary>The command line, with a service that the scaler has brought to 6 replicas.</summary>
public sealed class ScalingCommandTests : IAsyncLifetime
{
    private static readonly ScalingPolicy Policy = new() { Min = 2, Max = 20, Targets = new(60, 0, 0) };

    private readonly Service _web = Records.Web();
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        (_web.Spec.Replicas, _web.Spec.Scaling) = (6, Policy.ToProto());
        _web.Scaling =
            new ScalingStatus { Steps = [new(new(_web.Meta.CreatedAtTicks + 1), 2, 6, "cpu at 170%")] }.ToProto();
        _daemon.Control.Services.Add(_web);
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 6, Running = 5 });
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Creates_a_service_with_a_range()
    {
        await _daemon.OkAsync(
            "service", "create", "-d", "--name", "shop", "--route", "a.org", "--limit-memory", "1G",
            "--replicas", "0..9", "--scale-on", "cpu=60%,requests=200,memory=80%", "--scale-at", "0 8 * * 1,5=4",
            "--scale-timezone", "Asia/Tokyo", "--scale-down-delay", "1m", "--scale-idle", "1h", "lab/web:1");
        ServiceSpec spec = Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        ScalingPolicy expected = new()
        {
            Min = 0, Max = 9, Targets = new(60, 80, 200), Schedule = [new("0 8 * * 1,5", 4)], TimeZone = "Asia/Tokyo",
            DownDelay = TimeSpan.FromMinutes(1), IdleTime = TimeSpan.FromHours(1),
        };
        Assert.Equal((1, expected), (spec.Replicas, spec.Scaling.ToModel()));
    }

    [Theory]
    [InlineData(6, "2..20", "--scale-on", "cpu=50%")]
    [InlineData(6, "2..20", "--scale-on", "off", "--scale-at-add", "0 8 * * *=4")]
    [InlineData(6, "2..20", "--scale-on", "none", "--scale-at-add", "0 8 * * *=4")]
    [InlineData(6, "1..8", "--replicas", "1..8")]
    [InlineData(4, "1..4", "--replicas", "1..4")]
    [InlineData(3, null, "--replicas", "3")]
    public async Task An_update_keeps_the_count_as_far_as_it_can(int count, string? range, params string[] flags)
    {
        await _daemon.OkAsync(["service", "update", "-d", .. flags, "web"]);
        Cluster.Model.Specs.ServiceSpec spec =
            Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).Spec.ToModel();
        Assert.Equal(
            (count, range), (spec.Replicas, spec.Scaling is null ? null : ScalingSyntax.FormatRange(spec.Scaling)));
    }

    [Theory]
    [InlineData("--scale-on needs a range of replicas", "--scale-on", "cpu=60%")]
    [InlineData("need a target or a schedule", "--replicas", "2..20")]
    [InlineData("the smaller number comes first", "--replicas", "5..2", "--scale-on", "cpu=60%")]
    [InlineData("'cpu=60' is not a scaling target", "--replicas", "1..2", "--scale-on", "cpu=60")]
    [InlineData("memory limit or reservation", "--replicas", "1..2", "--scale-on", "memory=80%")]
    [InlineData("give at most 90%", "--replicas", "1..2", "--scale-on", "cpu=100%", "--limit-cpu", "1")]
    [InlineData("scaling on requests needs a route", "--replicas", "1..2", "--scale-on", "requests=5")]
    [InlineData("scales to 0 replicas needs a route", "--replicas", "0..2", "--scale-on", "cpu=60%")]
    [InlineData("is outside of replicas 1..2", "--replicas", "1..2", "--scale-at", "@daily=3")]
    [InlineData("is for mode replicated,", "--mode", "replicated-job", "--replicas", "1..2", "--scale-on", "cpu=60%")]
    public async Task Refuses_what_cannot_work(string error, params string[] flags) => Assert.Contains(
        error, await _daemon.FailAsync(["service", "create", "--name", "x", .. flags, "lab/web:1"]),
            StringComparison.Ordinal);

    [Fact]
    public async Task Shows_the_range_and_the_steps()
    {
        Assert.Equal("5/6 (2..20)\n", await _daemon.OkAsync("service", "ls", "--format", "{{.Replicas}}"));
        Assert.Contains(
            " Replicas:\t6\n Range:\t2..20\n Scale On:\tcpu=60%\n",
            await _daemon.OkAsync("service", "inspect", "--pretty", "web"),
            StringComparison.Ordinal);
        Assert.StartsWith(
            "- scaler replicas 2 -> 6: cpu at 170%\n",
            await _daemon.OkAsync("service", "history", "--format", "{{.Revision}} {{.By}} {{.Changes}}", "web"),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_event_of_a_step_is_the_scalers()
    {
        Service before = _web.Clone(), after = _web.Clone();
        (before.Spec.Replicas, before.Scaling, after.Spec.Replicas) = (2, null, 7);
        WatchBatch batch = new()
        {
            Actor = "user:ann",
            Events = { new WatchEvent { Service = _web, PreviousService = before },
                new WatchEvent { Service = after, PreviousService = _web } },
        };
        Assert.Equal(["scaler", "ann"], new EventReader([], []).Read(batch).Select(static one => one.ByName));
    }
}
