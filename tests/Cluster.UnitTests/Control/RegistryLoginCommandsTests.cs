using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Several logins for one registry.</summary>
public sealed class RegistryLoginCommandsTests
{
    private const string Name = "registry.example.org";

    private static readonly Registry Alice = new()
    {
        Name = Name,
        User = "alice",
        Password = "pw",
    };

    private ControlScene _scene = new();

    private IEnumerable<string> Users =>
        _scene
            .State.Cluster!.Registries.SelectMany(registry => registry.AllLogins())
            .Select(login => login.User + login.CredentialHelper);

    [Fact]
    public void Keeps_the_logins_of_paths_and_services_side_by_side()
    {
        Set(Alice);
        Set(Login("shop", "old"));
        Set(Login("shop/web", "web"));
        Set(Login("shop/web", "job1", service: "a"));
        Set(Login("shop/web", "job2", service: "b"));
        Set(Login("shop/web", "job3", service: "a"));
        ClusterRecord cluster = Set(Login("shop", "shop"));

        Assert.Equal(["web", "shop", "alice", "job3", "job2"], Users);
        Assert.Equal(cluster, Set(Login("shop/web", "job2", service: "b")));
    }

    [Fact]
    public void A_helper_and_a_password_for_the_whole_registry_replace_each_other()
    {
        Set(Alice);
        Set(new Registry { Name = Name, Logins = [new() { CredentialHelper = "cloud" }] });
        Set(new Registry { Name = Name, IsInsecure = true });
        Assert.Equal(["cloud"], Users);

        Set(Alice);
        Assert.Equal(["alice"], Users);
    }

    [Fact]
    public void A_logout_leaves_the_logins_of_other_projects()
    {
        Set(Alice);
        Set(Login("shop", "shop"));
        Set(Login("blog", "blog"));
        Set(Login("shop/web", "job1", service: "a"));
        Set(Login("shopping/web", "job2", service: "b"));

        _scene.Do(t => RegistryCommands.Remove(t, Name, "shop"));
        Assert.Equal(["blog", "alice", "job2"], Users);
        _scene.Do(t => RegistryCommands.Remove(t, Name));
        Assert.Equal(["blog"], Users);
        Assert.Equal(ErrorKind.NotFound, _scene.Refuses(t => RegistryCommands.Remove(t, Name)).Kind);
        Assert.Empty(_scene.Do(t => RegistryCommands.Remove(t, Name, "blog")).Registries);
    }

    [Fact]
    public void The_login_of_a_service_is_removed_with_it()
    {
        Set(Login("shop", "shop"));
        Set(Login("shop/web", "job", service: "web"));
        ServiceId web = _scene.AddService("web", 0);

        _scene.Do(t => ServiceCommands.Remove(t, web));

        Assert.Equal(["shop"], Users);
    }

    [Fact]
    public void Makes_room_with_the_logins_of_services_that_were_never_created()
    {
        IEnumerable<RegistryLogin> many = Enumerable
            .Range(1, RegistryCommands.MaxLogins - 1)
            .Select(number => Login($"team{number}", "user").Logins[0]);
        Set(new Registry { Name = Name, Logins = [.. many] });
        Set(Login("shop/web", "job", service: "missing"));

        Set(Login("blog", "blog"));

        Assert.DoesNotContain("job", Users);
        ClusterError error = _scene.Refuses(t => RegistryCommands.Set(t, Login("news/web", "job", service: "new")));
        Assert.Contains("maximum of 500 registry logins", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Below_the_third_level_stores_one_login_and_lets_no_service_displace_its_user()
    {
        _scene = new ControlScene(featureLevel: FeatureLevels.Second);
        Set(Login("shop/web", "job", service: "web"));
        Assert.Equal("job", Assert.Single(_scene.State.Cluster!.Registries).User);
        Set(Alice);
        Registry[] refused =
        [
            Login("shop/web", "job", service: "web"),
            Login("shop", "shop"),
            new() { Name = Name, Logins = [new() { CredentialHelper = "cloud" }] },
            new() { Name = Name, Mirrors = ["near.example.org/cache"] },
        ];

        foreach (Registry registry in refused)
        {
            ClusterError error = _scene.Refuses(t => RegistryCommands.Set(t, registry));
            Assert.Contains("until all managers run", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal(["alice"], Users);
    }

    internal static Registry Login(string path, string user, string service = "") =>
        new()
        {
            Name = Name,
            Logins =
            [
                new()
                {
                    Repository = path,
                    User = user,
                    Password = "pw",
                    Service = service,
                },
            ],
        };

    private ClusterRecord Set(Registry registry) => _scene.Do(t => RegistryCommands.Set(t, registry));
}
