using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Api.Storage;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Google.Protobuf;
using Grpc.Core;
using DataInventory = Cluster.Model.Volumes.DataInventory;
using ServiceVolumeNames = Cluster.Model.Volumes.ServiceVolumeNames;
using VolumeClaim = Cluster.Model.Volumes.VolumeClaim;

namespace Cluster.Backups.Catalog;

/// <summary>
/// The cluster state of a backup, with the records that say what else belongs to the backup. It has all keys and
/// secrets in plaintext, so it stays in memory.
/// </summary>
internal sealed class SavedState
{
    private readonly List<NodeRecord> _nodes = [];
    private readonly List<ServiceRecord> _services = [];
    private readonly List<VolumeClaim> _claims = [];
    private readonly List<Revision> _revisions = [];
    private readonly List<StackRecord> _stacks = [];
    private readonly List<TaskRecord> _tasks = [];
    private readonly ILookup<ServiceId, TaskRecord> _running;
    private readonly List<NetworkRecord> _networks = [];
    private readonly List<SecretRecord> _files = [];
    private readonly Dictionary<string, ByteString> _secrets = [];
    private readonly Api.Storage.Cluster _cluster;

    /// <summary>The bytes of the cluster record, with its length.</summary>
    private readonly Range _clusterRow;

    /// <param name="content">An unencrypted backup file.</param>
    /// <param name="name">What errors call the backup.</param>
    public SavedState(ReadOnlyMemory<byte> content, string name)
    {
        Content = content;
        using BackupCheck check = new(name);
        check.Add(content.Span);
        SnapshotHeader header = check.End();
        Incarnation = header.Incarnation;

        int position = SnapshotFormat.Magic.Length;
        ReadMessage(ref position);
        Api.Storage.Cluster? cluster = null;
        for (ulong i = 0; i < header.Rows; i++)
        {
            int start = position;
            Row row = Row.Parser.ParseFrom(ReadMessage(ref position));
            if (row.RowCase == Row.RowOneofCase.Cluster)
            {
                cluster = row.Cluster;
                _clusterRow = start..position;
            }

            Add(row);
        }

        _cluster = cluster ?? throw BackupCheck.Damaged(name, "it contains no cluster");
        _running = _tasks
            .Where(static task => task is { Status.State: TaskState.Running, DesiredState: TaskState.Running })
            .ToLookup(static task => task.ServiceId);
        Mounted = new ServiceVolumeNames(_services.Where(DataInventory.MayHaveData));
        _stacks.FindAll(static stack => stack.CloneInfo is not null).ForEach(LeaveOut);
    }

    public ReadOnlyMemory<byte> Content { get; }

    public string ClusterId => _cluster.Id;

    /// <summary>Each restore begins a higher one, and keeps the cluster's id.</summary>
    public ulong Incarnation { get; }

    public int FeatureLevel => _cluster.FeatureLevel;

    public bool IsLocked => _cluster.Spec.Autolock;

    public IReadOnlyList<NodeRecord> Nodes => _nodes;

    /// <summary>The services, without clones, temporary jobs and those that are being removed.</summary>
    public IReadOnlyList<ServiceRecord> Services => _services;

    public IReadOnlyList<VolumeClaim> Claims => _claims;

    /// <summary>The places in which <see cref="Services"/> keep data.</summary>
    public DataInventory Data => field ??= DataWith([]);

    /// <summary>The volumes of services, including those of clones.</summary>
    public ServiceVolumeNames Mounted { get; }

    public IReadOnlyList<StackRecord> Stacks => _stacks;

    public IReadOnlyList<NetworkRecord> Networks => _networks;

    /// <summary>All kept revisions of secrets and configs.</summary>
    public IReadOnlyList<SecretRecord> Files => _files;

    /// <summary>The kept revisions of services and stacks.</summary>
    public IReadOnlyList<Revision> Revisions => _revisions;

    /// <summary>Reads the present state from a manager. That needs the administrator role.</summary>
    public static async Task<SavedState> ReadAsync(DaemonConnection daemon, CancellationToken ct)
    {
        using MemoryStream content = new();
        using AsyncServerStreamingCall<Api.V1.CreateBackupResponse> call = daemon.Control.CreateBackup(
            new Api.V1.CreateBackupRequest(),
            cancellationToken: ct
        );
        try
        {
            await foreach (Api.V1.CreateBackupResponse part in call.ResponseStream.ReadAllAsync(ct))
            {
                part.Data.WriteTo(content);
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }

        return new SavedState(content.ToArray(), "of the cluster state");
    }

    /// <summary>Returns <see cref="Data"/> with the volumes that nodes have listed since.</summary>
    public DataInventory DataWith(IEnumerable<Api.V1.NodeVolumes> listed) =>
        new(InventoryCodec.Refresh(_nodes, listed), _services, _claims, _tasks);

    public int CountRunningTasks(ServiceId service) => _running[service].Count();

    public IEnumerable<TaskRecord> RunningTasksOf(ServiceId service) => _running[service];

    /// <summary>Returns the data of services that a backup of this state lacks.</summary>
    /// <param name="saved">What the backup has, or has failed to save.</param>
    public IReadOnlyList<Omission> FindOmissions(IReadOnlyList<SavedVolume> saved)
    {
        ServiceRecord? job = BackupLabels.FindScheduledJob(_services);
        BackupScope scope = job is null ? new BackupScope("", HasAllData: false) : BackupScope.Of(job.Spec);
        ILookup<string, SavedVolume> byService = saved
            .SelectMany(static volume => volume.Services.Select(service => (Service: service, Volume: volume)))
            .ToLookup(static use => use.Service, static use => use.Volume);
        return
        [
            .. scope.FindOmissions(Data, place =>
                place.Services.SelectMany(name => byService[name]).Any(one => one.Covers(place))
            ),
        ];
    }

    /// <summary>Returns the content of a secret, or null if there is none of this name.</summary>
    public ByteString? FindSecret(string name) => _secrets.GetValueOrDefault(name);

    /// <summary>Returns the backup file of this state with a restore under way, so that no task starts.</summary>
    public byte[] WithRestore(PendingRestore progress)
    {
        Row row = new() { Cluster = _cluster.Clone() };
        row.Cluster.Spec.Restore = progress.ToProto();
        byte[] message = row.ToByteArray();
        byte[] length = new byte[SnapshotFormat.LengthBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, message.Length);

        ReadOnlySpan<byte> before = Content.Span[.._clusterRow.Start];
        ReadOnlySpan<byte> after = Content.Span[_clusterRow.End..];
        byte[] content = [.. before, .. length, .. message, .. after];
        Index checksum = ^SnapshotFormat.ChecksumBytes;
        SHA256.HashData(content.AsSpan()[..checksum], content.AsSpan()[checksum..]);
        return content;
    }

    private ReadOnlySpan<byte> ReadMessage(ref int position)
    {
        int length = BinaryPrimitives.ReadInt32LittleEndian(Content.Span[position..]);
        int start = position + SnapshotFormat.LengthBytes;
        position = start + length;
        return Content.Span[start..position];
    }

    /// <summary>The volumes and images of a clone are not saved, and a restore removes it.</summary>
    private void LeaveOut(StackRecord clone)
    {
        List<ServiceRecord> members = _services.FindAll(service =>
            service.Spec.Labels.Get(StackRecord.Label) == clone.Name
        );
        _services.RemoveAll(members.Contains);
        _claims.RemoveAll(claim => members.Exists(service => service.Spec.Name == claim.Key.Service));
        _revisions.RemoveAll(revision =>
            revision.Services.Any(spec => spec.Labels.Get(StackRecord.Label) == clone.Name)
        );
    }

    private void Add(Row row)
    {
        switch (row.RowCase)
        {
            case Row.RowOneofCase.Node:
                _nodes.Add(row.Node.ToModel());
                break;
            case Row.RowOneofCase.Service:
                if (row.Service.ToModel() is { Removing: false } service && !BackupLabels.IsTemporary(service.Spec))
                {
                    _services.Add(service);
                }

                break;
            case Row.RowOneofCase.Stack:
                _stacks.Add(row.Stack.ToModel());
                break;
            case Row.RowOneofCase.Revision:
                _revisions.Add((Revision)RowCodec.ToModel(row));
                break;
            case Row.RowOneofCase.VolumeClaim:
                _claims.Add((VolumeClaim)RowCodec.ToModel(row));
                break;
            case Row.RowOneofCase.Network:
                _networks.Add((NetworkRecord)RowCodec.ToModel(row));
                break;
            case Row.RowOneofCase.File:
                _files.Add((SecretRecord)RowCodec.ToModel(row));
                if (row.File is { Kind: Api.V1.FileKind.Secret, Replaced: false })
                {
                    _secrets[row.File.Name] = row.File.Content;
                }

                break;
            case Row.RowOneofCase.Task:
                _tasks.Add(row.Task.ToModel());
                break;
        }
    }
}
