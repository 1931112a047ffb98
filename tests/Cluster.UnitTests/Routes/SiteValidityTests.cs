using Cluster.Manager.Routes;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class SiteValidityTests
{
    [Theory]
    [InlineData("", -100, true)]
    [InlineData("", 10, false)]
    [InlineData("", 61, true)]
    [InlineData("https://acme.test/", -100, false)]
    [InlineData("https://acme.test/", 61, false)]
    [InlineData("https://acme.test/", 90, true)]
    public void Only_a_certificate_of_the_cluster_is_replaced_before_it_begins(string issuer, int day, bool isReplaced)
    {
        DateTimeOffset begin = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        SiteValidity validity = new(issuer, begin, begin.AddDays(90));

        Assert.Equal(isReplaced, validity.NeedsReplacement(begin.AddDays(day)));
    }
}
