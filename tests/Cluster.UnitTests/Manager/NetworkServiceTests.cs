using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

/// <summary>Networks, secrets and configs as callers and watchers see them.</summary>
public sealed class NetworkServiceTests : IAsyncLifetime
{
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
    public async Task Makes_lists_and_removes_networks()
    {
        CreateNetworkRequest request = new() { RequestId = Id(1), Spec = new NetworkSpec { Name = "back" } };
        Cluster.Api.V1.Network back = (await _control.CreateNetworkAsync(request)).Network;
        Assert.Equal(back, (await _control.CreateNetworkAsync(request)).Network);
        Assert.Equal(("10.0.1.0/24", true), (back.Subnet, back.Vni > 4096));
        await _control.CreateNetworkAsync(new CreateNetworkRequest { RequestId = Id(2), Spec = new NetworkSpec { Name = "front" } });
        ListNetworksResponse first = await _control.ListNetworksAsync(new ListNetworksRequest { Limit = 1 });
        ListNetworksResponse second = await _control.ListNetworksAsync(new ListNetworksRequest { AfterNetworkId = first.NextAfterNetworkId });
        Assert.Equal(["back", "front"], first.Networks.Concat(second.Networks).Select(network => network.Spec.Name).Order(StringComparer.Ordinal));
        Assert.Empty(second.NextAfterNetworkId);
        await _control.RemoveNetworkAsync(new RemoveNetworkRequest { RequestId = Id(3), NetworkId = back.Id });
        RpcException gone = await Assert.ThrowsAsync<RpcException>(
            async () => await _control.GetNetworkAsync(new GetNetworkRequest { Network = "back" }));
        Assert.Equal(StatusCode.NotFound, gone.StatusCode);
    }

    [Fact]
    public async Task Never_shows_a_secrets_content_and_a_configs_only_when_asked()
    {
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(_channel).Watch(new WatchRequest { WithPrevious = true });
        await watch.ResponseStream.MoveNext();
        foreach (FileKind kind in (FileKind[])[FileKind.Secret, FileKind.Config])
        {
            FileSpec spec = new() { Kind = kind, Name = "key", Content = ByteString.CopyFromUtf8("hunter2") };
            StoredFile created = (await _control.CreateFileAsync(new CreateFileRequest { RequestId = Id(10 * (int)kind), Spec = spec })).File;
            StoredFile listed = Assert.Single((await _control.ListFilesAsync(new ListFilesRequest { Kind = kind })).Files);
            StoredFile shown = (await _control.GetFileAsync(new GetFileRequest { Kind = kind, File = "key" })).File;
            await _control.RemoveFileAsync(new RemoveFileRequest { RequestId = Id((10 * (int)kind) + 1), Kind = kind, FileId = created.Id });
            List<WatchEvent> events = await EventsAsync(watch, 2);
            Assert.Equal([kind, kind], events.Select(change => change.File.Kind));
            Assert.Equal(kind, events[1].PreviousFile.Kind);
            Assert.All(
                events.Select(change => change.File).Append(events[1].PreviousFile).Append(created).Append(listed),
                file => Assert.Equal(("key", 0), (file.Name, file.Content.Length)));
            Assert.Equal(kind == FileKind.Config ? "hunter2" : "", shown.Content.ToStringUtf8());
        }
    }

    [Fact]
    public async Task The_methods_for_secrets_share_their_objects_with_the_older_methods()
    {
        FileSpec spec = new() { Name = "key", Content = ByteString.CopyFromUtf8("one") };
        StoredFile created = (await _control.CreateSecretAsync(new() { RequestId = Id(1), Spec = spec })).Secret;
        Assert.Equal(created, Assert.Single((await _control.ListFilesAsync(new() { Kind = FileKind.Secret })).Files));
        Assert.Equal(created, Assert.Single((await _control.ListSecretsAsync(new())).Secrets));
        Assert.Empty((await _control.ListSecretsAsync(new() { AfterSecretId = created.Id })).Secrets);
        Assert.Empty((await _control.ListConfigsAsync(new())).Configs);

        StoredFile changed = (await _control.UpdateSecretAsync(new()
        {
            RequestId = Id(2), SecretId = created.Id, Version = created.Meta.Version, Labels = { ["a"] = "b" },
            Content = ByteString.CopyFromUtf8("two"),
        })).Secret;
        StoredFile shown = (await _control.GetSecretAsync(new() { Secret = "key" })).Secret;
        Assert.Equal((changed.Id, "b", ""), (shown.Id, shown.Labels["a"], shown.Content.ToStringUtf8()));

        await _control.RemoveSecretAsync(new() { RequestId = Id(3), SecretId = changed.Id });
        Assert.Empty((await _control.ListSecretsAsync(new())).Secrets);

        spec.Kind = FileKind.Config;
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await _control.CreateSecretAsync(new() { RequestId = Id(4), Spec = spec }));
        Assert.StartsWith(
            "spec.kind: CreateSecret cannot create a Config", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_methods_for_configs_share_their_objects_with_the_older_methods()
    {
        FileSpec spec = new() { Name = "key", Content = ByteString.CopyFromUtf8("one") };
        StoredFile created = (await _control.CreateConfigAsync(new() { RequestId = Id(1), Spec = spec })).Config;
        Assert.Equal(created, Assert.Single((await _control.ListFilesAsync(new() { Kind = FileKind.Config })).Files));
        Assert.Equal(created, Assert.Single((await _control.ListConfigsAsync(new())).Configs));
        Assert.Empty((await _control.ListConfigsAsync(new() { AfterConfigId = created.Id })).Configs);
        Assert.Empty((await _control.ListSecretsAsync(new())).Secrets);

        StoredFile changed = (await _control.UpdateConfigAsync(new()
        {
            RequestId = Id(2), ConfigId = created.Id, Version = created.Meta.Version, Labels = { ["a"] = "b" },
            Content = ByteString.CopyFromUtf8("two"),
        })).Config;
        StoredFile shown = (await _control.GetConfigAsync(new() { Config = "key" })).Config;
        Assert.Equal((changed.Id, "b", "two"), (shown.Id, shown.Labels["a"], shown.Content.ToStringUtf8()));

        await _control.RemoveConfigAsync(new() { RequestId = Id(3), ConfigId = changed.Id });
        Assert.Empty((await _control.ListConfigsAsync(new())).Configs);

        spec.Kind = FileKind.Secret;
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await _control.CreateConfigAsync(new() { RequestId = Id(4), Spec = spec }));
        Assert.StartsWith(
            "spec.kind: CreateConfig cannot create a Secret", refused.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<List<WatchEvent>> EventsAsync(AsyncServerStreamingCall<WatchBatch> watch, int count)
    {
        List<WatchEvent> events = [];
        while (events.Count < count)
        {
            Assert.True(await watch.ResponseStream.MoveNext());
            events.AddRange(watch.ResponseStream.Current.Events.Where(change => change.ObjectCase == WatchEvent.ObjectOneofCase.File));
        }

        return events;
    }

    private static string Id(int number) => new RequestId((UInt128)number).ToString();
}
