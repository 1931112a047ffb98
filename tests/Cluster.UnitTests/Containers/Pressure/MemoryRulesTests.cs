using Cluster.Containers.Pressure;
using Cluster.Model.Ids;
using Xunit;

namespace Cluster.UnitTests.Containers.Pressure;

public sealed class MemoryRulesTests
{
    private const long MiB = 1 << 20;

    private readonly MemoryRules _rules = new(1024 * MiB);

    [Theory]
    [InlineData(512, 170)]
    [InlineData(1024, 256)]
    [InlineData(16384, 819)]
    [InlineData(262144, 2048)]
    public void Keeps_a_part_for_the_system(long total, long kept) =>
        Assert.Equal(kept, new MemoryRules(total * MiB).SystemBytes / MiB);

    [Fact]
    public void Begins_above_what_an_upgraded_node_uses_and_only_follows_it_down()
    {
        long first = _rules.LimitFor(long.MaxValue, usedBytes: 850 * MiB, reservedBytes: 0);
        Assert.True(first - (850 * MiB) > _rules.MarginBytes);
        Assert.Equal(first, _rules.LimitFor(first, usedBytes: 900 * MiB, reservedBytes: 0));
        Assert.Equal(768 * MiB, _rules.LimitFor(first, usedBytes: 300 * MiB, reservedBytes: 0));
    }

    [Theory]
    [InlineData(500, 768)]
    [InlineData(800, 832)]
    [InlineData(1024, 896)]
    public void Makes_room_for_reservations(long reserved, long limit) =>
        Assert.Equal(limit * MiB, _rules.LimitFor(768 * MiB, usedBytes: 0, reserved * MiB));

    [Fact]
    public void Evicts_builds_first_then_by_excess_and_never_within_a_reservation()
    {
        List<MemoryUse> uses =
        [
            Use("database", used: 480, reserved: 500),
            Use("small", used: 20),
            Use("leak", used: 200, reserved: 100),
            Use("build", used: 5, score: 1000),
            Use("unkillable", used: 300, score: -1000),
        ];
        List<string> order = [];
        while (_rules.ChooseVictim(uses) is { } victim)
        {
            order.Add(victim.Workload.Title);
            uses.Remove(victim);
        }

        Assert.Equal(["build", "leak", "small"], order);
    }

    [Theory]
    [InlineData(480, 500)]
    [InlineData(700, 700)]
    public void Scores_a_process_within_its_reservation_below_any_without_one(long used, long reserved) =>
        Assert.True((used * MiB) + (_rules.OomScoreFor(reserved * MiB) * (_rules.UsualLimit / 1000)) <= 0);

    private static MemoryUse Use(string title, long used, long reserved = 0, int score = 0) =>
        new(new Workload(default(TaskId), title) { OomScoreAdj = score }, used * MiB, reserved * MiB);
}
