using System.Text.Json.Nodes;
using Cluster.Model;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Model;

public sealed class AddedFieldTests
{
    private static readonly AddedField Domain = new("Domainname", JsonValue.Create("a b"), FeatureLevels.Second);

    /// <summary>Otherwise the hashes of all existing templates would change.</summary>
    [Fact]
    public void A_container_with_defaults_has_none() => Assert.Empty(new ContainerSpec { Image = "i" }.AddedFields());

    [Fact]
    public void Refuses_a_value_with_a_problem()
    {
        Assert.Null(AddedField.Validate([Domain]));
        Assert.Equal(
            "Domainname 'a b' is not allowed: it has a space",
            AddedField.Validate([Domain, Domain with { Problem = "it has a space" }])?.Message);
    }

    [Fact]
    public void Refuses_a_field_below_its_feature_level()
    {
        Assert.Null(AddedField.CheckLevel([Domain], FeatureLevels.Second));
        Assert.Equal(
            "Domainname needs feature level 2, and the cluster is at level 1: upgrade all managers first",
            AddedField.CheckLevel([Domain], FeatureLevels.First)?.Message);
    }
}
