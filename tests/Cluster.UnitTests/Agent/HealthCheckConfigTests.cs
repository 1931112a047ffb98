using Cluster.Agent.Runtime;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class HealthCheckConfigTests
{
    private static readonly HealthCheck Image = new()
    {
        Test = ["CMD-SHELL", "wget -q localhost"], Interval = TimeSpan.FromSeconds(7), Retries = 5, StartPeriod = TimeSpan.FromMinutes(1),
    };

    [Fact]
    public void Takes_from_the_image_what_the_service_leaves_open()
    {
        HealthCheckConfig plan =
            HealthCheckConfig.Of(new HealthCheck { Retries = 2, Interval = TimeSpan.Zero, Timeout = TimeSpan.FromSeconds(3) }, Image, [])!;
        Assert.Equal(["/bin/sh", "-c", "wget -q localhost"], plan.Command);
        Assert.Equal((7, 3, 2), ((int)plan.Interval.TotalSeconds, (int)plan.Timeout.TotalSeconds, plan.Retries));
        Assert.Equal((60, 5), ((int)plan.StartPeriod.TotalSeconds, (int)plan.StartInterval.TotalSeconds));
    }

    [Fact]
    public void Has_dockers_defaults()
    {
        HealthCheckConfig plan = HealthCheckConfig.Of(new HealthCheck { Test = ["CMD", "probe", "-x"] }, null, [])!;
        Assert.Equal(["probe", "-x"], plan.Command);
        Assert.Equal((30, 30, 3), ((int)plan.Interval.TotalSeconds, (int)plan.Timeout.TotalSeconds, plan.Retries));
        Assert.Equal(TimeSpan.Zero, plan.StartPeriod);
    }

    [Fact]
    public void Runs_a_line_with_the_images_shell() =>
        Assert.Equal(
            ["/bin/ash", "-ec", "x"], HealthCheckConfig.Of(new HealthCheck { Test = ["CMD-SHELL", "x"] }, null, ["/bin/ash", "-ec"])!.Command);

    [Fact]
    public void Checks_nothing_where_nobody_says_how_or_the_service_says_none()
    {
        Assert.Null(HealthCheckConfig.Of(null, null, []));
        Assert.Null(HealthCheckConfig.Of(new HealthCheck { Retries = 2 }, null, []));
        Assert.Null(HealthCheckConfig.Of(new HealthCheck { Test = ["NONE"] }, Image, []));
    }

    [Theory]
    [InlineData("curl localhost")]
    [InlineData("CMD")]
    public void Refuses_a_test_of_no_known_form(string test)
    {
        RuntimeException error = Assert.Throws<RuntimeException>(() => HealthCheckConfig.Of(new HealthCheck { Test = [test] }, Image, []));
        Assert.False(error.IsTemporary);
        Assert.Contains(test, error.Message, StringComparison.Ordinal);
    }
}
