using Cluster.Containers.Pressure;
using Cluster.Model.Ids;
using Xunit;

namespace Cluster.UnitTests.Containers.Pressure;

/// <summary>A disk of 10,000 units with a reserve of 500.</summary>
public sealed class DiskLedgerTests
{
    private const long Reserve = 500;

    private static readonly TaskId Large = new(1);
    private static readonly TaskId Filler = new(2);

    private readonly DiskLedger _ledger = new(Reserve);
    private readonly Dictionary<TaskId, long> _layers = new() { [Large] = 4000 };
    private long _others;
    private int _measurements;

    private long Free => 10_000 - _others - _layers.Values.Sum();

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(700)]
    public void Names_the_layer_that_grows_before_the_disk_is_full(long rate)
    {
        Assert.Null(Check());
        _layers[Filler] = 0;
        while (Check() is null && Free > 0)
        {
            _layers[Filler] += rate;
        }

        Assert.InRange(Free, Reserve / 2, 4 * Reserve);
        Assert.InRange(_measurements, 2, 10);
    }

    [Fact]
    public void Names_a_layer_that_takes_everything_at_once()
    {
        Assert.Null(Check());
        _layers[Filler] = Free;
        Assert.Equal(Filler, Check());
    }

    [Theory]
    [InlineData(10)]
    [InlineData(4900)]
    public void Names_a_layer_that_takes_what_a_volume_has_left(long rateOfVolume)
    {
        Assert.Null(Check());
        while (_others < 4900)
        {
            _others += rateOfVolume;
            Assert.Null(Check());
        }

        _layers[Filler] = Free;
        Assert.Equal(Filler, Check());
    }

    [Fact]
    public void Spares_a_large_layer_while_a_volume_fills_the_disk()
    {
        for (; Free > 0; _others += 20)
        {
            _layers[Large] += 1;
            Assert.Null(Check());
        }
    }

    [Fact]
    public void Evicts_nothing_on_a_disk_that_was_nearly_full_before_the_upgrade()
    {
        _others = 5800;
        for (int second = 0; second < 100; second++)
        {
            Assert.Null(Check());
        }

        Assert.Equal(1, _measurements);
        _layers[Filler] = 100;
        Assert.Equal(Filler, Check());
    }

    private TaskId? Check() => _ledger.Check(Free, () =>
        {
            _measurements++;
            return new(_layers);
        });
}
