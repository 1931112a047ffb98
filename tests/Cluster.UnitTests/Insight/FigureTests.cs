using Cluster.Agent.Metrics;
using Cluster.Agent.Runtime;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Grpc.Core;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Insight;

/// <summary>From a node's counters to samples, to files, and to the points of a chart.</summary>
public sealed class FigureTests : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly string _directory = Directory.CreateTempSubdirectory("figures-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_sample_has_rates_for_tasks_and_their_sums_for_services()
    {
        CounterReading before = Reading(0, [("web", Usage(1, cpuSeconds: 100)), ("db", Usage(3, cpuSeconds: 9))]);
        CounterReading after = Reading(60, [("web", Usage(1, cpuSeconds: 130)), ("web", Usage(2, cpuSeconds: 15))]);
        V1.FigureSample sample = after.Since(before);
        Assert.Equal((0.5f, 0.25f), (sample.Tasks[Id(1)].Cpus, sample.Tasks[Id(2)].Cpus));
        Assert.Equal("web", Assert.Single(sample.Services).Key);
        Assert.Equal((0.75f, 2000f), (sample.Services["web"].Cpus, sample.Services["web"].MemoryBytes));
        Assert.Equal((1f, 4f), (sample.Machine.Cpus, sample.Machine.CpuLimit));
    }

    [Fact]
    public void Requests_count_from_the_reading_before_and_from_zero_in_a_new_proxy()
    {
        CounterReading first = Reading(0, [], Requests(6000, 60)), second = Reading(60, [], Requests(6600, 120));
        V1.FigureSample sample = second.Since(first);
        Assert.Equal((10f, 1f), (sample.Services["web"].Requests, sample.Services["web"].Errors));
        Assert.Equal((10f, 10f), (sample.Tasks[Id(1)].Requests, sample.Machine.Requests));
        Assert.Equal(2f, Reading(120, [], Requests(120, 0)).Since(second).Machine.Requests);

        // After a restart of the daemon, the proxy's old counts are no requests of this minute.
        Assert.Equal(0f, second.Since(Reading(0, [])).Machine.Requests);
    }

    [Fact]
    public void A_crowded_node_keeps_its_busiest_tasks_and_whole_sums()
    {
        (string, TaskUsage)[] tasks = [.. Enumerable.Range(1, 300).Select(i => ("web", Usage(i, cpuSeconds: i)))];
        V1.FigureSample sample = Reading(60, tasks).Since(Reading(0, []));
        Assert.Equal(CounterReading.MaxRows, sample.Tasks.Count);
        Assert.True(sample.Tasks.ContainsKey(Id(300)) && !sample.Tasks.ContainsKey(Id(1)));
        Assert.Equal(300_000f, sample.Services["web"].MemoryBytes);
    }

    [Fact]
    public void Points_are_means_that_survive_a_restart_and_leave_gaps()
    {
        MetricsHistory files = new(_directory);
        foreach ((int minute, float cpus) in new[] { (-1, 9f), (1, 1f), (2, 3f), (5, 4f) })
            files.Append(Sample(minute, cpus));
        Assert.Equal([(0, 2f), (2, 4f)], Read(new MetricsHistory(_directory), stepMinutes: 2));
        Assert.Equal([(0, 2f), (2, 5f)], Read(files, stepMinutes: 2, open: Sample(6, 6)));
        Assert.Empty(Read(files, stepMinutes: 2, service: "other"));
    }

    [Fact]
    public void A_service_counts_as_zero_for_the_time_that_it_was_not_on_the_node()
    {
        MetricsHistory files = new(_directory);
        V1.FigureSample with = Sample(1, 1);
        with.Services["web"] = new() { Cpus = 3 };
        files.Append(with);
        files.Append(Sample(2, 1));
        Assert.Equal([(0, 1.5f)], Read(files, stepMinutes: 2, service: "web"));
    }

    [Fact]
    public void Files_older_than_a_day_are_deleted()
    {
        MetricsHistory files = new(_directory);
        for (int hour = 0; hour < 40; hour++) files.Append(Sample(60 * hour, 1));
        Assert.Equal(MetricsRetention.KeptHours + 1, Directory.GetFiles(_directory).Length);
    }

    [Theory]
    [InlineData(-1000)]
    [InlineData(1000)]
    public void A_wrong_clock_deletes_no_figures(int hoursOff)
    {
        MetricsHistory files = new(_directory);
        files.Append(Sample(1, 1));
        files.Append(Sample(60 * hoursOff, 2));
        files.Append(Sample(3, 3));
        Assert.Equal([(0, 1f), (2, 3f)], Read(files, stepMinutes: 1));
    }

    [Fact]
    public void A_torn_record_costs_only_itself()
    {
        MetricsHistory files = new(_directory);
        files.Append(Sample(1, 1));
        files.Append(Sample(2, 2));
        string path = Assert.Single(Directory.GetFiles(_directory));
        File.WriteAllBytes(path, File.ReadAllBytes(path)[..^3]);
        MetricsHistory restarted = new(_directory);
        restarted.Append(Sample(3, 3));
        Assert.Equal([(0, 1f), (2, 3f)], Read(restarted, stepMinutes: 1));
    }

    [Fact]
    public void A_file_of_another_version_is_not_read()
    {
        MetricsHistory files = new(_directory);
        files.Append(Sample(1, 1));
        string path = Assert.Single(Directory.GetFiles(_directory));
        byte[] content = File.ReadAllBytes(path);
        Assert.Equal("CLINSGHT\x01"u8.ToArray(), content[..9]);
        content[8] = 2;
        File.WriteAllBytes(path, content);
        Assert.Empty(Read(files, stepMinutes: 1));
    }

    [Fact]
    public void A_machine_counts_the_devices_with_routes_and_not_those_of_containers()
    {
        string[] routes = ["Iface\tDestination", "bond0\t00000000", "bond0\t0000000A", "cluster0\t00F01FAC"];
        string[] devices =
            [.. "lo eth0 bond0 cluster0".Split(' ').Select(name => $" {name}:100 1 0 0 0 0 0 0 70 1 0 0 0 0 0 0")];
        Assert.Equal((100, 70), MachineCounters.NetworkOf(routes, devices));
        Assert.Equal((2048, 5120), MachineCounters.DisksOf(["nr_dirty 7", "pgpgin 2", "pgpgout 5"]));
    }

    [Theory]
    [InlineData(0, 0, 60, 61)]
    [InlineData(86400, 144, 600, 145)]
    [InlineData(1, 360, 60, 2)]
    public void Steps_are_whole_minutes_and_the_last_one_has_the_present(int seconds, int points, int step, int steps)
    {
        V1.SeriesQuestion series =
            InsightService.StepsOf(new() { Seconds = seconds, Points = points }, Noon.AddSeconds(30));
        Assert.Equal((step, steps), (series.StepSeconds, series.Steps));
        Assert.Equal(Noon.AddSeconds(-step * (steps - 1)).UtcTicks, series.FromTicks);
    }

    [Theory]
    [InlineData(86401, 0)]
    [InlineData(-1, 0)]
    [InlineData(60, 361)]
    public void Too_much_is_refused(int seconds, int points) => Assert.Equal(
        StatusCode.InvalidArgument,
        Assert.Throws<RpcException>(() => InsightService.StepsOf(new() { Seconds = seconds, Points = points }, Noon))
            .StatusCode);

    private static string Id(int task) => new TaskId((UInt128)task).ToString();

    private static TaskUsage Usage(int task, int cpuSeconds) =>
        new(new TaskId((UInt128)task), Noon) { Cpu = TimeSpan.FromSeconds(cpuSeconds), MemoryBytes = 1000 };

    private static V1.ProxyCounters[] Requests(long count, long errors) =>
        [.. new[] { "", Id(1) }.Select(task =>
            new V1.ProxyCounters { Service = "web", TaskId = task, Responses = { 0, count }, Errors = errors })];

    private static CounterReading Reading(
        int second, (string, TaskUsage)[] tasks, V1.ProxyCounters[]? requests = null) => new(
        ClusterTime.FromUtc(Noon.AddSeconds(second)), TimeSpan.FromSeconds(second), new(Usage(0, second), 4, 1, 2),
        tasks,
        requests);

    private static V1.FigureSample Sample(int minute, float cpus) =>
        new() { AtTicks = Noon.AddMinutes(minute).UtcTicks, Seconds = 60, Machine = new() { Cpus = cpus } };

    private static (int, float)[] Read(
        MetricsHistory files, int stepMinutes, string service = "", V1.FigureSample? open = null) =>
    [
        .. files.Read(
            new() { FromTicks = Noon.UtcTicks, StepSeconds = 60 * stepMinutes, Steps = 5, ServiceName = service }, open)
            .Select(point => (point.Step, point.Figures.Cpus)),
    ];
}
