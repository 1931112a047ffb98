using Cluster.Control.Api;
using Cluster.Manager.Registries;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;
using Cluster.Rpc;
using Cluster.Testing.Control;
using Cluster.UnitTests.Control;
using Grpc.Core;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Manager;

/// <summary>Which logins a node gets, and who may see or set them.</summary>
public sealed class RegistryLookupTests
{
    private const string Name = "registry.example.org";

    private readonly ControlScene _scene = new();
    private readonly NodeId _worker;
    private readonly NodeId _manager;

    public RegistryLookupTests()
    {
        _worker = _scene.AddNode();
        _scene.AddService("web", 1, spec =>
            spec with
            {
                Container = spec.Container with { Image = $"{Name}/shop/web:1" },
            }
        );
        _scene.Settle();
        _manager = _scene.AddNode("m1", role: NodeRole.Manager);
        Set(
            new Registry
            {
                Name = Name,
                User = "all",
                Password = "pw",
                Mirrors = ["a.test/cache", "b.test"],
            }
        );
        Set(RegistryLoginCommandsTests.Login("shop", "shop"));
        Set(RegistryLoginCommandsTests.Login("blog", "blog"));
    }

    [Fact]
    public async Task A_worker_gets_only_the_logins_for_the_images_of_its_tasks()
    {
        Set(RegistryLoginCommandsTests.Login("shop/web", "job", service: "web"));
        Set(RegistryLoginCommandsTests.Login("cache/shop", "mirror") with { Name = "a.test" });

        Assert.Equal("shop all job", await UsersAsync(_worker, "shop/web"));
        Assert.Equal("all", await UsersAsync(_worker, "blog/web"));
        Assert.Equal("", await UsersAsync(_worker, ""));
        Assert.Equal("mirror", await UsersAsync(_worker, "cache/shop/web", "a.test"));
        Assert.Equal("blog all", await UsersAsync(_manager, "blog/web"));
        Assert.Equal("", await UsersAsync(_scene.AddNode("idle"), "shop/web"));
    }

    [Fact]
    public void A_worker_gets_no_image_of_another_project_from_other_nodes()
    {
        _scene.Do(t => RegistryCommands.Remove(t, Name));

        Assert.False(LoginGrants.IsDenied(_scene.State, _worker, ImageReference.Parse($"{Name}/shop/api").Value));
        Assert.False(LoginGrants.IsDenied(_scene.State, _worker, ImageReference.Parse($"{Name}/public/web").Value));
        Assert.True(LoginGrants.IsDenied(_scene.State, _worker, ImageReference.Parse($"{Name}/blog/web").Value));
    }

    [Fact]
    public async Task An_older_node_gets_the_closest_login_and_the_mirrors_that_it_can_use()
    {
        V1.GetRegistryResponse response = await AskAsync(_worker, new V1.GetRegistryRequest { Name = Name });

        Assert.Equal(
            new V1.Registry
            {
                Name = Name,
                User = "shop",
                Password = "pw",
                Mirrors = { "b.test" },
            },
            response.Registry
        );
    }

    [Fact]
    public async Task A_failing_helper_is_reported_beside_the_other_logins()
    {
        Set(new Registry { Name = Name, Logins = [new() { Repository = "shop", CredentialHelper = "cloud" }] });

        V1.GetRegistryResponse response = await AskAsync(_worker, new() { Name = Name, Repository = "shop/web" });

        Assert.Equal("all", Assert.Single(response.Logins).User);
        Assert.Equal("on manager m1, cloud failed", response.Problem);
    }

    [Fact]
    public async Task An_operator_sets_logins_but_no_helper_and_reads_no_password()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        using var certificate = await manager.IssueUserAsync("olga", V1.UserRole.Operator);
        await using RpcChannel channel = manager.Connect(certificate);
        V1.Control.ControlClient control = new(channel);
        V1.SetRegistryRequest helper = new()
        {
            Registry = new() { Name = Name },
            CredentialHelper = "cloud",
            Unchecked = true,
        };
        V1.SetRegistryRequest hidden = new() { Registry = new() { Name = Name } };
        hidden.Registry.Logins.Add(new V1.RegistryLogin { CredentialHelper = "cloud" });
        V1.SetRegistryRequest login = new()
        {
            Registry = new()
            {
                Name = Name,
                User = "shop",
                Password = "pw",
            },
            Repository = "shop",
        };

        Assert.Equal(
            StatusCode.PermissionDenied,
            (await Assert.ThrowsAsync<RpcException>(() => SetAsync(helper, 1))).StatusCode
        );
        Assert.Equal(
            StatusCode.InvalidArgument,
            (await Assert.ThrowsAsync<RpcException>(() => SetAsync(hidden, 2))).StatusCode
        );
        await SetAsync(login, 3);

        V1.ListRegistriesResponse listed = await control.ListRegistriesAsync(new V1.ListRegistriesRequest());
        Assert.Equal(
            new V1.RegistryLogin { Repository = "shop", User = "shop" },
            Assert.Single(listed.Registries[0].Logins)
        );

        async Task SetAsync(V1.SetRegistryRequest request, ulong id) =>
            await control.SetRegistryAsync(new V1.SetRegistryRequest(request) { RequestId = Base36.Format(id) });
    }

    private void Set(Registry registry) => _scene.Do(t => RegistryCommands.Set(t, registry));

    private async Task<string> UsersAsync(NodeId node, string repository, string registry = Name)
    {
        V1.GetRegistryResponse response = await AskAsync(node, new() { Name = registry, Repository = repository });
        Assert.Empty(response.Registry.Password);
        Assert.Empty(response.Registry.Logins);
        return string.Join(' ', response.Logins.Select(login => login.User));
    }

    private Task<V1.GetRegistryResponse> AskAsync(NodeId node, V1.GetRegistryRequest request)
    {
        CredentialHelperCache helpers = new(
            (helper, _) => Task.FromResult<Result<RegistryLogin>>(ClusterError.FailedPrecondition($"{helper} failed")),
            TimeProvider.System
        );
        return new RegistryLookup(helpers, _manager).AnswerAsync(_scene.State, node, request, CancellationToken.None);
    }
}
