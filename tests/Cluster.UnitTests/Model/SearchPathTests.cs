using Cluster.Model.Parsing;
using Xunit;

namespace Cluster.UnitTests.Model;

public sealed class SearchPathTests
{
    [Theory]
    [InlineData("wg", "/usr/bin:/sbin/", "/usr/bin/wg /sbin/wg")]
    [InlineData("wg", ":.:bin:/sbin", "/sbin/wg")]
    [InlineData("wg", null, "")]
    [InlineData("/opt/wg", null, "/opt/wg")]
    public void Looks_only_in_absolute_directories(string program, string? directories, string expected) =>
        Assert.Equal(expected, string.Join(' ', SearchPath.Candidates(program, directories)));
}
