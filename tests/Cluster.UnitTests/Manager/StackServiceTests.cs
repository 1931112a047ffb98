using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

/// <summary>Stacks as callers see them.</summary>
public sealed class StackServiceTests : IAsyncLifetime
{
    private const string Label = "com.docker.stack.namespace";

    private RunningManager _manager = null!;
    private RpcChannel _channel = null!;
    private ControlClient _control = null!;

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync();
        _channel = _manager.Connect(_manager.ManagerCertificate);
        _control = new ControlClient(_channel);
    }

    public async Task DisposeAsync()
    {
        await _channel.DisposeAsync();
        await _manager.DisposeAsync();
    }

    [Fact]
    public async Task Deploys_lists_and_removes_stacks()
    {
        DeployStackRequest request = new() { RequestId = Id(1), Spec = Stack("app") };
        DeployStackResponse deployed = await _control.DeployStackAsync(request);
        Assert.Equal(["Network app_back", "Config app_page", "Service app_web"], deployed.Changes.Select(change => $"{change.Member} {change.Name}"));
        Assert.All(deployed.Changes, change => Assert.Equal(StackAction.Created, change.Action));
        Assert.Equal(deployed.Stack, (await _control.DeployStackAsync(request)).Stack);

        await _control.DeployStackAsync(new DeployStackRequest { RequestId = Id(2), Spec = Stack("other") });
        ListStacksResponse first = await _control.ListStacksAsync(new ListStacksRequest { Limit = 1 });
        ListStacksResponse second = await _control.ListStacksAsync(new ListStacksRequest { AfterStackId = first.NextAfterStackId });
        Assert.Equal(
            ["app 1", "other 1"], first.Stacks.Concat(second.Stacks).Select(row => $"{row.Stack.Name} {row.Services}").Order(StringComparer.Ordinal));
        Assert.Empty(second.NextAfterStackId);

        await _control.RemoveStackAsync(new RemoveStackRequest { RequestId = Id(3), StackId = deployed.Stack.Id });
        while (await IsThereAsync("app"))
        {
            // Nothing runs here, so the leader's next passes remove all of it.
        }

        Assert.True(await IsThereAsync("other"));
        Assert.Equal(["other_back"], (await _control.ListNetworksAsync(new ListNetworksRequest())).Networks.Select(network => network.Spec.Name));
    }

    [Fact]
    public async Task Says_what_would_change_and_writes_nothing()
    {
        DeployStackResponse plan = await _control.DeployStackAsync(new DeployStackRequest { Spec = Stack("app"), DryRun = true });
        Assert.Equal(["Network app_back", "Config app_page", "Service app_web"], plan.Changes.Select(change => $"{change.Member} {change.Name}"));
        Assert.Empty((await _control.ListStacksAsync(new ListStacksRequest())).Stacks);
        StackSpec away = Stack("app");
        away.Services[0].Placement = new Placement { Constraints = { "node.role == worker" } };
        plan = await _control.DeployStackAsync(new DeployStackRequest { Spec = away, DryRun = true });
        Assert.Equal(["service app_web: no node meets node.role == worker"], plan.Warnings);

        await _control.DeployStackAsync(new DeployStackRequest { RequestId = Id(1), Spec = Stack("app") });
        StackSpec changed = Stack("app");
        changed.Services[0].Container.Image = "lab/web:2";
        changed.Files[0].Content = ByteString.CopyFromUtf8("bye");
        plan = await _control.DeployStackAsync(new DeployStackRequest { Spec = changed, DryRun = true });
        Assert.Equal(["Config app_page", "Service app_web"], plan.Changes.Select(change => $"{change.Member} {change.Name}"));
        Assert.Equal(("lab/web:1", "lab/web:2"), (plan.Before.Services[0].Container.Image, plan.After.Services[0].Container.Image));
        Assert.Equal([0, 1], plan.Before.FileIds.Concat(plan.After.FileIds).Select(id => plan.Files.Single(file => file.Id == id).Earlier));
        Assert.All(plan.Files, file => Assert.Empty(file.Content));
        Assert.Equal("lab/web:1", (await _control.GetServiceAsync(new GetServiceRequest { Service = "app_web" })).Service.Spec.Container.Image);
    }

    [Fact]
    public async Task Refuses_a_member_without_the_label_of_its_stack()
    {
        StackSpec spec = Stack("app");
        spec.Services[0].Labels.Clear();
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await _control.DeployStackAsync(new DeployStackRequest { RequestId = Id(1), Spec = spec }));
        Assert.Equal(StatusCode.InvalidArgument, refused.StatusCode);
        Assert.Contains("service app_web lacks the label com.docker.stack.namespace=app", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tells_watchers_of_stacks_and_of_the_labels_of_networks()
    {
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(_channel)
            .Watch(new WatchRequest { WithPrevious = true, Kinds = { WatchKind.Stack, WatchKind.Network } });
        await watch.ResponseStream.MoveNext();
        StackSpec spec = Stack("app");
        DeployStackResponse deployed = await _control.DeployStackAsync(new DeployStackRequest { RequestId = Id(1), Spec = spec });
        spec.Networks[0].Labels["tier"] = "back";
        await _control.DeployStackAsync(new DeployStackRequest { RequestId = Id(2), Spec = spec });
        await _control.RemoveStackAsync(new RemoveStackRequest { RequestId = Id(3), StackId = deployed.Stack.Id });
        List<string> events = [];
        while (!events.Contains("Stack removed"))
        {
            Assert.True(await watch.ResponseStream.MoveNext());
            events.AddRange(watch.ResponseStream.Current.Events.Select(change =>
                $"{change.ObjectCase} "
                    + $"{(change.Deleted ? "removed" : change.PreviousCase == WatchEvent.PreviousOneofCase.None ? "created" : "changed")}"));
        }

        Assert.Equal(
            ["Network created", "Stack created", "Network changed", "Stack changed", "Stack changed", "Network removed", "Stack removed"], events);
    }

    private static StackSpec Stack(string name) => new()
    {
        Name = name,
        Networks = { new NetworkSpec { Name = name + "_back", Labels = { [Label] = name } } },
        Files =
        {
            new FileSpec { Kind = FileKind.Config, Name = name + "_page", Labels = { [Label] = name }, Content = ByteString.CopyFromUtf8("hello") },
        },
        Services =
        {
            new ServiceSpec
            {
                Name = name + "_web",
                Labels = { [Label] = name },
                Container = new ContainerSpec { Image = "lab/web:1" },
                Networks = { new NetworkAttachment { Name = name + "_back" } },
            },
        },
    };

    private static string Id(int number) => new RequestId((UInt128)number).ToString();

    private async Task<bool> IsThereAsync(string stack)
    {
        try
        {
            await _control.GetStackAsync(new GetStackRequest { Stack = stack });
            return true;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return false;
        }
    }
}
