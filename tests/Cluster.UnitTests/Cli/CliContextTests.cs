using Cluster.Cli.CommandLine;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class CliContextTests
{
    /// <summary>Without it, <c>${PWD}/data</c> in a Compose file would be the node's <c>/data</c>.</summary>
    [Fact]
    public void Knows_the_working_directory_where_sudo_does_not_tell_it()
    {
        string? told = Environment.GetEnvironmentVariable("PWD");
        try
        {
            Environment.SetEnvironmentVariable("PWD", null);
            Assert.Equal(Directory.GetCurrentDirectory(), ProcessContext.Create().Environment("PWD"));
            Environment.SetEnvironmentVariable("PWD", "/a/link");
            Assert.Equal("/a/link", ProcessContext.Create().Environment("PWD"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("PWD", told);
        }
    }
}
