using Cluster.Containers.Images;
using Xunit;
using Machine = System.Runtime.InteropServices.Architecture;

namespace Cluster.UnitTests.Containers.Images;

public sealed class PlatformVariantTests
{
    [Theory]
    [InlineData(Machine.X64, "v3,,v2", "")]
    [InlineData(Machine.X64, "v3,v2", "v2")]
    [InlineData(Machine.Arm64, "v9,v8", "v8")]
    [InlineData(Machine.Arm, "v5,v6,v7", "v7")]
    [InlineData(Machine.Armv6, "v7,v6", "v6")]
    public void Picks_the_variant_that_the_machine_surely_runs(Machine machine, string variants, string expected)
    {
        DescriptorDocument[] manifests = [.. variants.Split(',').Select(variant => new DescriptorDocument
        {
            Platform = new() { Os = "linux", Architecture = Platform.ArchitectureName(machine), Variant = variant },
        })];
        Assert.Equal(expected, Platform.Pick(manifests, machine)!.Platform!.Variant);
    }
}
