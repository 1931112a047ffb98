using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Xunit;

namespace Cluster.UnitTests.Model.Parsing;

public sealed class TmpfsSyntaxTests
{
    [Theory]
    [InlineData("mode=755,uid=1009,gid=1009", "mode=755,gid=1009,uid=1009")]
    [InlineData("rw,noexec,nosuid,nodev,relatime,uid=0,defaults", "")]
    [InlineData("exec,suid,noexec,ro,rw", "suid")]
    [InlineData("size=1m,size=10%,nr_inodes=1k", "nr_inodes=1024,size=10%")]
    [InlineData("size=10%,size=1k,noatime,strictatime", "size=1024,strictatime")]
    public void Keeps_the_last_word_on_each_option_and_no_default(string written, string expected)
    {
        Mount mount = TmpfsSyntax.Parse("/a:" + written).Value;
        Assert.Equal(expected, string.Join(',', TmpfsSyntax.OptionsOf(mount)));
        Assert.Null(ServiceSpecValidator.Validate(ServiceWith(mount)));
    }

    /// <summary>A client of gRPC sends options without the parser, and they would reach the kernel.</summary>
    [Theory]
    [InlineData("uid=www")]
    [InlineData("uid=1,rbind")]
    [InlineData("bind")]
    [InlineData("mode=777")]
    public void Refuses_an_option_that_the_parser_would_not_write(string option) => Assert.StartsWith(
        "mount at '/a'",
        ServiceSpecValidator.Validate(
            ServiceWith(new Mount { Type = MountType.Tmpfs, Target = "/a", TmpfsOptions = [option] }))!.Message,
        StringComparison.Ordinal);

    private static ServiceSpec ServiceWith(Mount mount) =>
        new() { Name = "web", Container = new ContainerSpec { Image = "a", Mounts = [mount] } };
}
