using System.Globalization;
using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Setup.Maintenance;

/// <summary>
/// Admits one upgrade or reboot at a time. It is a config, because every release can create and update one atomically.
/// Its owner keeps changing it, and another command takes it over only after watching it stand still, so no two clocks
/// are compared. An owner that was merely slow finds out in <see cref="ConfirmAsync"/>.
/// </summary>
internal sealed class MaintenanceLock : IAsyncDisposable
{
    public const string ConfigName = Model.Problems.MaintenanceMarks.LockConfig;

    private const string OwnerLabel = "owner";
    private const string CommandLabel = "command";
    private const string RenewalLabel = "renewal";

    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(10);

    private readonly CliContext _context;
    private readonly ManagerPool _managers;
    private readonly string _owner;
    private readonly string _command;
    private readonly CancellationTokenSource _ending = new();
    private Task _renewing = Task.CompletedTask;

    private MaintenanceLock(CliContext context, ManagerPool managers, string command)
    {
        _context = context;
        _managers = managers;
        _owner = new Model.Ids.RequestId(context.Ids.Next()).ToString();
        _command = $"'{command}' by {Environment.UserName} on {Environment.MachineName}";
    }

    /// <exception cref="CliException">Another command has the lock.</exception>
    public static async Task<MaintenanceLock> AcquireAsync(
        CliContext context,
        ManagerPool managers,
        string command,
        CancellationToken ct
    )
    {
        MaintenanceLock acquired = new(context, managers, command);
        await acquired.TakeAsync(ct);
        acquired._renewing = acquired.KeepRenewingAsync(acquired._ending.Token);
        return acquired;
    }

    /// <summary>Proves that the lock is still this command's. Call it just before each restart.</summary>
    public async Task ConfirmAsync(CancellationToken ct)
    {
        bool isOwn = await NewestVersion.ChangeAsync(async () =>
        {
            StoredFile? held = await FindAsync(ct);
            if (!IsOwn(held))
            {
                return false;
            }

            await StampAsync(held!, ct);
            return true;
        });
        if (!isOwn)
        {
            throw new CliException($"another command has taken over the config {ConfigName}, or has removed it");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAny(_renewing);
        _ending.Dispose();
        using CancellationTokenSource limit = new(ReleaseTimeout, _context.Time);
        try
        {
            StoredFile? held = await FindAsync(limit.Token);
            if (IsOwn(held))
            {
                RemoveFileRequest request = new() { Kind = FileKind.Config, FileId = held!.Id };
                await ChangeAsync(
                    (manager, id) =>
                        manager.Control.RemoveFileAsync(new(request) { RequestId = id }, manager.Soon(limit.Token)),
                    limit.Token
                );
            }
        }
        catch (Exception e) when (ErrorText.Describe(e) is not null)
        {
            // The next command takes it over.
        }
    }

    private async Task TakeAsync(CancellationToken ct)
    {
        StoredFile? held = await FindAsync(ct);
        if (held is not null)
        {
            await _context.Error.WriteLineAsync($"checking whether {CommandOf(held)} still runs");
            held = await WatchAsync(held, ct);
        }

        try
        {
            await (held is null ? CreateAsync(ct) : StampAsync(held, ct));
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.AlreadyExists or StatusCode.Aborted)
        {
            throw new CliException("another upgrade or reboot has just started: wait until it ends");
        }
    }

    /// <summary>Returns the lock if it is abandoned, and null if it was released.</summary>
    private async Task<StoredFile?> WatchAsync(StoredFile held, CancellationToken ct)
    {
        long since = _context.Time.GetTimestamp();
        while (_context.Time.GetElapsedTime(since) < AbandonedAfter)
        {
            await Task.Delay(WatchPeriod, _context.Time, ct);
            StoredFile? now = await FindAsync(ct);
            if (now is null)
            {
                return null;
            }

            if (now.Meta.Version != held.Meta.Version)
            {
                throw new CliException($"{CommandOf(now)} is in progress: wait until it ends");
            }
        }

        return held;
    }

    private async Task KeepRenewingAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(RenewalPeriod, _context.Time, ct);
            try
            {
                await ConfirmAsync(ct);
            }
            catch (Exception e) when (e is CliException or RpcException)
            {
                // The managers have no quorum just now, or the lock is lost, which the next restart will notice.
            }
        }
    }

    private async Task<StoredFile?> FindAsync(CancellationToken ct)
    {
        GetFileRequest request = new() { Kind = FileKind.Config, File = ConfigName };
        try
        {
            return (await _managers.CallAsync((manager, soon) => manager.Control.GetFileAsync(request, soon), ct)).File;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    private async Task CreateAsync(CancellationToken ct)
    {
        FileSpec spec = new()
        {
            Kind = FileKind.Config,
            Name = ConfigName,
            Labels = { Labels(renewal: 0) },
            Content = ByteString.CopyFromUtf8("Exists while 'cluster upgrade' or 'cluster node reboot' runs.\n"),
        };
        await ChangeAsync(
            (manager, id) => manager.Control.CreateFileAsync(new() { RequestId = id, Spec = spec }, manager.Soon(ct)),
            ct
        );
    }

    /// <summary>Fails with Aborted if the lock has changed since it was read.</summary>
    private async Task StampAsync(StoredFile held, CancellationToken ct)
    {
        UpdateFileRequest request = new()
        {
            Kind = FileKind.Config,
            FileId = held.Id,
            Version = held.Meta.Version,
            Labels = { Labels(held.Meta.Version) },
        };
        await ChangeAsync(
            (manager, id) => manager.Control.UpdateFileAsync(new(request) { RequestId = id }, manager.Soon(ct)),
            ct
        );
    }

    /// <summary>The attempts at all managers share one request id.</summary>
    private Task<T> ChangeAsync<T>(Func<DaemonConnection, string, AsyncUnaryCall<T>> call, CancellationToken ct)
    {
        string id = new Model.Ids.RequestId(_context.Ids.Next()).ToString();
        return _managers.CallAsync((manager, _) => call(manager, id), ct);
    }

    private Dictionary<string, string> Labels(ulong renewal) =>
        new(StringComparer.Ordinal)
        {
            [OwnerLabel] = _owner,
            [CommandLabel] = _command,
            [RenewalLabel] = renewal.ToString(CultureInfo.InvariantCulture),
        };

    private bool IsOwn(StoredFile? held) => held?.Labels.GetValueOrDefault(OwnerLabel) == _owner;

    private static string CommandOf(StoredFile held) => held.Labels.GetValueOrDefault(CommandLabel, "another command");
}
