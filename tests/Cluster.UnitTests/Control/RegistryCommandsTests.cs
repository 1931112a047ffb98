using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class RegistryCommandsTests
{
    private readonly ControlScene _scene = new(featureLevel: FeatureLevels.First);

    [Fact]
    public void Keeps_one_login_for_each_registry()
    {
        Set("b.example.org", "old");
        Set("a.example.org", "x");
        ClusterRecord cluster = Set("b.example.org", "new");
        Assert.Equal(["a.example.org x", "b.example.org new"], cluster.Registries.Select(registry => $"{registry.Name} {registry.Password}"));
        Assert.Equal(cluster, Set("b.example.org", "new"));
        Assert.Equal(["b.example.org"], _scene.Do(t => RegistryCommands.Remove(t, "a.example.org")).Registries.Select(registry => registry.Name));
        Assert.Equal(ErrorKind.NotFound, _scene.Refuses(t => RegistryCommands.Remove(t, "a.example.org")).Kind);
    }

    [Theory]
    [InlineData("example", "alice", "x", "", "'example' is not the address of a registry")]
    [InlineData("a.example.org", "", "", "", "give a user")]
    [InlineData("a.example.org", "", "x", "", "there is a password, but no user")]
    [InlineData("a.example.org", "a:b", "x", "", "none of them a colon")]
    [InlineData("a.example.org", "alice", "", "", "the password of alice has 1 to 16384 characters")]
    [InlineData("a.example.org", "alice", "x", "nonsense", "no PEM certificate")]
    public void Refuses_what_makes_no_sense(string name, string user, string password, string roots, string reason)
    {
        Registry registry = new() { Name = name, User = user, Password = password, Roots = roots };
        Assert.Contains(reason, _scene.Refuses(t => RegistryCommands.Set(t, registry)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Keeps_a_login_when_only_mirrors_are_named()
    {
        Set("a.example.org", "secret");
        Registry mirrored = new() { Name = "a.example.org", Mirrors = ["b.example.org"] };
        Registry known = _scene.Do(t => RegistryCommands.Set(t, mirrored)).Registries.Single();
        Assert.Equal(mirrored with { User = "alice", Password = "secret" }, known);
    }

    [Theory]
    [InlineData(true, "", "")]
    [InlineData(false, Registry.IdentityTokenUser, "t")]
    public void Keeps_insecure_registries_and_identity_tokens_from_the_second_level_on(
        bool isInsecure, string user, string password)
    {
        Registry registry = new() { Name = "a.example.org", IsInsecure = isInsecure, User = user, Password = password };
        ClusterError error = _scene.Refuses(t => RegistryCommands.Set(t, registry));
        Assert.Contains("until all managers run", error.Message, StringComparison.Ordinal);
        _scene.RaiseTo(FeatureLevels.Second);
        Assert.Equal(registry, _scene.Do(t => RegistryCommands.Set(t, registry)).Registries.Single());
        Assert.Equal(isInsecure, Set("a.example.org", "later").Registries.Single().IsInsecure);
    }

    private ClusterRecord Set(string name, string password) =>
        _scene.Do(t => RegistryCommands.Set(t, new Registry { Name = name, User = "alice", Password = password }));
}
