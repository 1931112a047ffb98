using Cluster.Daemon;
using Xunit;

namespace Cluster.UnitTests.Daemon;

public sealed class ProgramPagesTests
{
    [Fact]
    public void Leaves_every_mapping_alone_that_was_or_can_be_written()
    {
        string[] smaps =
        [
            .. Mapping("1000-2000 r-xp", "/opt/my cluster/clusterd", anonymous: 0),
            .. Mapping("2000-3000 r--p", "/opt/my cluster/clusterd", anonymous: 4),
            .. Mapping("3000-4000 rw-p", "/opt/my cluster/clusterd", anonymous: 0),
            .. Mapping("4000-5000 r-xp", "/usr/lib/libc.so.6", anonymous: 0),
            .. Mapping("5000-6000 r--p", "", anonymous: 0),
            .. Mapping("6000-7000 rw-p", "/usr/lib/libc.so.6", anonymous: 4),
            .. Mapping("7000-8000 r--p", "/usr/lib/libssl.so.3", anonymous: 0), // is being loaded
            .. Mapping("8000-9000 r-xp", "/usr/lib/libplugin.so", anonymous: 0),
            .. Mapping("9000-a000 rw-p", "/usr/lib/libplugin.so", anonymous: 4),
            .. Mapping("a000-b000 r--p", "/opt/my cluster/clusterd", anonymous: 0),
        ];
        Assert.Equal(
            [(0x1000, 0x2000, 4), (0x4000, 0x5000, 4), (0xa000, 0xb000, 4)],
            ProgramPages.Unchanged(smaps, "/opt/my cluster/clusterd").Select(one => ((int)one.Start, (int)one.End, (int)one.ResidentKiB)));
    }

    [Fact]
    public void Finds_the_program_in_what_the_kernel_says() =>
        Assert.Contains(ProgramPages.Unchanged(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath!), mapping => mapping.End > 0);

    private static string[] Mapping(string range, string path, int anonymous) =>
        [$"{range} 00000000 fe:00 17          {path}", "Rss:        4 kB", $"Anonymous:        {anonymous} kB", "VmFlags: rd mr"];
}
