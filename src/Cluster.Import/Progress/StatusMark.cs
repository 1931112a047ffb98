using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Import;
using Cluster.Model.States;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Import.Progress;

/// <summary>
/// Keeps the <see cref="ImportMark"/> of an import or undo in the cluster. Unless it is removed, disposing of this
/// object marks the import as interrupted. The journal alone decides how an import continues.
/// </summary>
internal sealed class StatusMark(ImportSession session, ImportRecord record, string sourceId) : IAsyncDisposable
{
    private const int DigestChars = 12;

    /// <summary>An undo and Ctrl-C must end although the cluster does not respond.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(20);

    private readonly DaemonConnection _daemon = session.Daemon;
    private readonly CancellationTokenSource _ending = new();
    private readonly string _name =
        ImportMark.NamePrefix
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{sourceId} {record.Stacks[0]}")))[
            ..DigestChars
        ];

    private volatile ImportPhase _phase;
    private Task? _renewing;

    /// <summary>Returns once the cluster has the mark.</summary>
    public async Task ShowAsync(ImportPhase phase, CancellationToken ct)
    {
        _phase = phase;
        await WriteAsync(hasEnded: false, ct);
        _renewing ??= RenewAsync(ImportMark.RenewalPeriod, _ending.Token);
    }

    /// <summary>Shows the phase as far as the cluster responds, and does not wait for it.</summary>
    public void KeepShowing(ImportPhase phase)
    {
        _phase = phase;
        _renewing ??= RenewAsync(TimeSpan.Zero, _ending.Token);
    }

    /// <summary>Sets the phase that the last write has.</summary>
    public void Correct(ImportPhase phase) => _phase = phase;

    /// <summary>Also removes the marks of earlier attempts, in which the stacks may have moved with others.</summary>
    public async Task RemoveAsync()
    {
        await StopRenewingAsync();
        using CancellationTokenSource limit = new(EndTimeout, session.Context.Time);
        if (await TryAsync(() => RemoveAllAsync(limit.Token)) is { } failure)
        {
            session.Note(
                $"warning: 'cluster status' may show this import as interrupted ({failure}): run 'cluster config rm {_name}' then"
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_renewing is not null)
        {
            // If this fails, the leader notices that the renewals have ended.
            await StopRenewingAsync();
            using CancellationTokenSource limit = new(EndTimeout, session.Context.Time);
            await TryAsync(() => WriteAsync(hasEnded: true, limit.Token));
        }

        _ending.Dispose();
    }

    /// <summary>Returns the failure, or null.</summary>
    private static async Task<string?> TryAsync(Func<Task> callAsync)
    {
        try
        {
            await callAsync();
            return null;
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } failure)
        {
            return failure;
        }
    }

    private async Task StopRenewingAsync()
    {
        await _ending.CancelAsync();
        await TryAsync(() => _renewing ?? Task.CompletedTask);
        _renewing = null;
    }

    private async Task RenewAsync(TimeSpan delay, CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(delay, session.Context.Time, ct);
            await TryAsync(() => WriteAsync(hasEnded: false, ct));
            delay = ImportMark.RenewalPeriod;
        }
    }

    private async Task RemoveAllAsync(CancellationToken ct)
    {
        foreach (Model.Objects.SecretRecord config in await _daemon.ListSecretsAsync(SecretKind.Config, ct))
        {
            if (
                ImportMark.Read(config) is { } mark
                && mark.SourceId == sourceId
                && mark.Stacks.Intersect(record.Stacks).Any()
            )
            {
                RemoveFileRequest request = new() { Kind = FileKind.Config, FileId = config.Id.ToString() };
                await _daemon.ChangeAsync(
                    id => _daemon.Control.RemoveFileAsync(new(request) { RequestId = id }, _daemon.Soon(ct)),
                    ct
                );
            }
        }
    }

    private async Task WriteAsync(bool hasEnded, CancellationToken ct) =>
        await NewestVersion.ChangeAsync(async () =>
        {
            if (await FindAsync(ct) is { } present)
            {
                // The version makes each renewal a change.
                UpdateFileRequest update = new()
                {
                    Kind = FileKind.Config,
                    FileId = present.Id,
                    Version = present.Meta.Version,
                    Labels =
                    {
                        Labels(hasEnded)
                            .With("renewal", present.Meta.Version.ToString(CultureInfo.InvariantCulture))
                            .Items,
                    },
                };
                await _daemon.ChangeAsync(
                    id => _daemon.Control.UpdateFileAsync(new(update) { RequestId = id }, _daemon.Soon(ct)),
                    ct
                );
                return true;
            }

            FileSpec spec = new()
            {
                Kind = FileKind.Config,
                Name = _name,
                Labels = { Labels(hasEnded).Items },
                Content = ByteString.CopyFromUtf8("Exists until 'cluster import' has finished or was undone.\n"),
            };
            await _daemon.ChangeAsync(
                id => _daemon.Control.CreateFileAsync(new() { RequestId = id, Spec = spec }, _daemon.Soon(ct)),
                ct
            );
            return true;
        });

    private async Task<StoredFile?> FindAsync(CancellationToken ct)
    {
        GetFileRequest request = new() { Kind = FileKind.Config, File = _name };
        try
        {
            return (await _daemon.CallAsync(() => _daemon.Control.GetFileAsync(request, _daemon.Soon(ct)))).File;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    private Model.Specs.Labels Labels(bool hasEnded)
    {
        ImportStage stage = _phase switch
        {
            ImportPhase.Preparing => ImportStage.Preparing,
            ImportPhase.Undoing => ImportStage.Undoing,
            _ => ImportStage.Switching,
        };
        return new ImportMark(
            sourceId,
            session.Options.Source.ToString(),
            [.. record.Stacks],
            stage,
            hasEnded
        ).ToLabels();
    }
}
