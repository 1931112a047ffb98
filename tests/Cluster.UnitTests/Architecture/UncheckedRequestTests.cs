using Xunit;

namespace Cluster.UnitTests.Architecture;

public sealed class UncheckedRequestTests
{
    /// <summary>With these, .NET sends outside text unescaped. The proxy has OutgoingRequestCheck for that.</summary>
    [Theory]
    [InlineData("DangerousDisablePathAndQueryCanonicalization")]
    [InlineData("TryAddWithoutValidation")]
    public void Only_the_proxy_turns_off_the_validation_of_requests(string member)
    {
        IEnumerable<string> projects = Sources
            .Files("src", "*.cs")
            .Where(file => Sources.Read(file).Contains(member, StringComparison.Ordinal))
            .Select(Sources.ProjectOf)
            .Distinct(StringComparer.Ordinal);
        Assert.Equal(["Cluster.Proxy"], projects);
    }
}
