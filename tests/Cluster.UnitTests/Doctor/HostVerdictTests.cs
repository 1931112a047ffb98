using Cluster.Agent.Doctor;
using Cluster.Api.V1;
using Cluster.Containers;
using Cluster.Containers.Doctor;
using Cluster.Containers.Spec;
using Cluster.Manager.Doctor;
using Cluster.Model.Doctor;
using Xunit;

namespace Cluster.UnitTests.Doctor;

/// <summary>The decisions of single checks, also for faults that a lab host cannot have.</summary>
public sealed class HostVerdictTests
{
    private const long MiB = 1 << 20;

    private static readonly DateTime Issued = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData(100_000, 50_000, 500_000, "ok")]
    [InlineData(1_000_000, 20_000, 500_000, "ok")]
    [InlineData(100_000, 4_000, 500_000, "warning")]
    [InlineData(100_000, 50_000, 40_000, "warning")]
    [InlineData(100_000, 10, 500_000, "obstacle")]
    [InlineData(100_000, 50_000, 3, "obstacle")]
    [InlineData(90, 60, 500_000, "ok")]
    public void Judges_a_disk(long sizeMiB, long freeMiB, long freeInodes, string expected)
    {
        FileSystemStatus status = new()
        {
            BlockBytes = MiB,
            Blocks = sizeMiB,
            FreeBlocks = freeMiB,
            AvailableBlocks = freeMiB,
            Inodes = 1_000_000,
            FreeInodes = freeInodes,
        };
        Assert.Equal(expected, Verdict(DiskChecks.Judge("/state", status)));
    }

    [Theory]
    [InlineData(1024, 277_000, 4096, "obstacle")]
    [InlineData(4096, 67_000, 1536, "obstacle")]
    [InlineData(1024, 277_000, 19_000, "warning")]
    public void Does_not_count_the_blocks_that_ext4_keeps_for_itself(
        long blockBytes,
        long blocks,
        long free,
        string expected
    )
    {
        FileSystemStatus status = new()
        {
            BlockBytes = blockBytes,
            Blocks = blocks,
            FreeBlocks = free,
        };
        Assert.Equal(expected, Verdict(DiskChecks.Judge("/state", status)));
    }

    [Fact]
    public void Reads_a_file_system_as_the_runtime_does()
    {
        FileSystemStatus status = Cluster.Containers.Interop.StatusOfFileSystem("/");
        Assert.Equal(new DriveInfo("/").TotalSize, status.Blocks * status.BlockBytes);
    }

    [Fact]
    public void Accepts_a_file_system_without_a_number_of_inodes()
    {
        Assert.Null(
            DiskChecks.Judge(
                "/state",
                new()
                {
                    BlockBytes = MiB,
                    Blocks = 1000,
                    FreeBlocks = 900,
                    AvailableBlocks = 900,
                }
            )
        );
    }

    [Fact]
    public void Judges_a_kernel()
    {
        KernelFacts healthy = new(new Version(5, 16, 0, 1), []);
        Assert.Empty(KernelChecks.Judge(healthy));
        Assert.Contains(
            "5.15 is older",
            Only(healthy with { Version = new(5, 15, 0, 91) }).Problem,
            StringComparison.Ordinal
        );
        Assert.Empty(KernelChecks.Judge(healthy with { Version = new(5, 14, 0, 427), HasEgressOption = true }));
        Assert.Equal("obstacle", Verdict(Only(healthy with { HasOverlayFileSystem = false })));
        Assert.Equal(Checks.Clock, Only(healthy with { IsClockUnsynchronized = true }).Check);
        Assert.Contains(
            "cgroup_enable=memory",
            Only(healthy with { MissingControllers = ["memory"] }).Fix,
            StringComparison.Ordinal
        );

        static Finding Only(KernelFacts kernel) => Assert.Single(KernelChecks.Judge(kernel));
    }

    [Theory]
    [InlineData("cpuset cpu io memory pids\n", "")]
    [InlineData("cpuset cpu io pids\n", "memory")]
    [InlineData("cpuset\n", "cpu memory pids")]
    public void Finds_the_missing_controllers_of_cgroup_v2(string listed, string expected)
    {
        DirectoryInfo root = Directory.CreateTempSubdirectory();
        try
        {
            File.WriteAllText(Path.Combine(root.FullName, "cgroup.controllers"), listed);
            Assert.Equal(expected, string.Join(' ', ControllerReader.FindMissing(root.FullName)));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("1.6.20~ds1", "ok")]
    [InlineData("v2.1.9", "ok")]
    [InlineData("1.4.13~ds1", "failure")]
    [InlineData("unknown", "ok")]
    public void Judges_the_version_of_containerd(string version, string expected) =>
        Assert.Equal(expected, Verdict(RuntimePrograms.JudgeContainerd(version)));

    [Theory]
    [InlineData(0, "runc version 1.1.5+ds1\nspec: 1.0.2", "ok")]
    [InlineData(0, "runc version 1.0.3", "failure")]
    [InlineData(0, "crun version 0.17", "ok")]
    [InlineData(127, "", "obstacle")]
    public void Judges_runc(int exitCode, string output, string expected) =>
        Assert.Equal(expected, Verdict(RuntimePrograms.JudgeRunc(exitCode, output, errors: "")));

    [Theory]
    [InlineData(-1, "failure")]
    [InlineData(80, "ok")]
    [InlineData(95, "warning")]
    [InlineData(101, "failure")]
    public void Judges_a_certificate_of_100_days(int day, string expected)
    {
        Membership node = new() { NotBeforeUtc = Issued, NotAfterUtc = Issued.AddDays(100) };
        Assert.Equal(expected, Verdict(MembershipChecks.CheckCertificate(node, Issued.AddDays(day))));
    }

    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(0, 9, null)]
    [InlineData(5, 0, "the clock is 5s ahead of the leader's")]
    [InlineData(-3600, 0, "the clock is 1h0m0s behind the leader's")]
    [InlineData(12, 9, "the clock is 3s ahead of the leader's")]
    public void Reports_only_the_skew_that_delays_cannot_explain(int skewSeconds, int delaySeconds, string? expected)
    {
        DateTime received = Issued.AddSeconds(delaySeconds + skewSeconds);
        CheckAnswer answer = new() { ReceivedAtTicks = received.Ticks, AnsweredAtTicks = received.AddSeconds(1).Ticks };
        DateTime returned = Issued.AddSeconds((2 * delaySeconds) + 1);
        Assert.Equal(expected, NodeVerdicts.CheckClock(answer, Issued.Ticks, returned.Ticks)?.Problem);
    }

    private static string Verdict(Finding? finding) =>
        finding switch
        {
            null => "ok",
            { BlocksTasks: true } => "obstacle",
            { IsFailure: true } => "failure",
            _ => "warning",
        };
}
