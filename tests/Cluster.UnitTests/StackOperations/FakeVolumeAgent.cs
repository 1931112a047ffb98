using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Model.Certificates;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Volumes;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.StackOperations;

/// <summary>A worker that only answers requests about its volumes.</summary>
internal sealed class FakeVolumeAgent : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly ConcurrentDictionary<(string Volume, string Name), bool> _snapshots = [];
    private Task _serving = Task.CompletedTask;

    /// <summary>The volumes, each with the stack in its label.</summary>
    public ConcurrentDictionary<string, string> Owners { get; } = [];

    /// <summary>The volume of each snapshot.</summary>
    public IEnumerable<string> Saved => _snapshots.Keys.Select(static one => one.Volume).Order(StringComparer.Ordinal);

    /// <summary>False plays a node of an older version.</summary>
    public bool TakesGroups { get; set; }

    public ConcurrentQueue<V1.VolumeRequest> Done { get; } = [];

    /// <summary>Runs before each request, which it can delay, or fail with a <see cref="RuntimeException"/>.</summary>
    public Func<V1.VolumeRequest, CancellationToken, Task> Before { get; set; } = static (_, _) => Task.CompletedTask;

    public async Task JoinAsync(RunningManager manager)
    {
        X509Certificate2 certificate = await manager.JoinWorkerAsync(_key);
        DispatcherClient client = new(
            new DispatcherClientOptions
            {
                NodeId = CertificateIdentity.TryRead(certificate)!.NodeId,
                Managers = [manager.Address.ToString()],
                OpenChannel = _ => manager.Connect(certificate),
                TimeProvider = TimeProvider.System,
                Random = new Random(1),
                Logger = NullLogger.Instance,
            }
        );
        SessionHello hello = new(new() { Hostname = "w1", EngineVersion = "1" }, 0, 0, 0);
        _serving = ServeAsync(await client.OpenAsync(_ => Task.FromResult(hello), _stopping.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
        _key.Dispose();
    }

    private async Task ServeAsync(IDispatcherSession session)
    {
        List<Task> calls = [];
        try
        {
            await foreach (ManagerMessage message in session.ReadAsync(_stopping.Token))
            {
                if (message is ManagerMessage.VolumeDataRequest call)
                {
                    V1.VolumeRequest request = V1.VolumeRequest.Parser.ParseFrom(call.Request.Span);
                    calls.Add(
                        session.ServeExecAsync(
                            call.ExecId,
                            (client, ct) => AnswerAsync(request, client, ct),
                            _stopping.Token
                        )
                    );
                }
            }
        }
        finally
        {
            await session.DisposeAsync();
            await Task.WhenAll(calls);
        }
    }

    private async Task<int> AnswerAsync(V1.VolumeRequest request, IExecClient client, CancellationToken ct)
    {
        await Before(request, ct);
        switch (request.Action)
        {
            case V1.VolumeAction.List:
                await client.WriteAsync(ContainerStream.Stdout, List(request.Volume).ToByteArray(), ct);
                break;
            case V1.VolumeAction.Take:
                foreach (string volume in request.Places.Where(_ => TakesGroups).Append(request.Volume))
                {
                    _snapshots[(volume, request.Snapshot)] = true;
                }

                break;
            case V1.VolumeAction.RemoveSnapshot:
                _snapshots.TryRemove((request.Volume, request.Snapshot), out _);
                break;
            case V1.VolumeAction.Verify:
                V1.SnapshotVerdict sound = new()
                {
                    Snapshot = request.Snapshot,
                    Condition = V1.SnapshotCondition.Sound,
                };
                await client.WriteAsync(
                    ContainerStream.Stdout,
                    new V1.SnapshotVerdicts { Verdicts = { sound } }.ToByteArray(),
                    ct
                );
                break;
        }

        Done.Enqueue(request);
        return 0;
    }

    private V1.NodeVolumes List(string wanted) =>
        new()
        {
            TakesGroups = TakesGroups,
            Volumes =
            {
                Owners
                    .Where(one => wanted.Length == 0 || one.Key == wanted)
                    .Select(static one => new V1.Volume
                    {
                        Name = one.Key,
                        Identity = new() { Id = VolumeScene.First.IdText, Generation = 1 },
                        Labels = { [Scopes.TwoStacks.Label] = one.Value },
                    }),
            },
            Snapshots =
            {
                _snapshots.Keys.Select(static one => new V1.NodeSnapshot { Volume = one.Volume, Name = one.Name }),
            },
        };
}
