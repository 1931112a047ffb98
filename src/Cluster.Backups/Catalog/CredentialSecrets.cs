using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Backups.Catalog;

/// <summary>Stores the credentials of a repository as secrets, through which jobs get them.</summary>
internal sealed class CredentialSecrets(DaemonConnection daemon)
{
    /// <summary>The name for each id.</summary>
    private readonly Dictionary<string, string> _created = [];

    /// <summary>The stack for which a member of a team stores the credentials, or null.</summary>
    public string? TeamStack { get; set; }

    /// <param name="name">The secret's name, which must be free.</param>
    /// <param name="content">The credential.</param>
    /// <param name="label">A label for the secret, or null.</param>
    /// <param name="ct">Cancels the call.</param>
    public async Task CreateAsync(string name, byte[] content, string? label, CancellationToken ct)
    {
        FileSpec spec = new()
        {
            Kind = FileKind.Secret,
            Name = name,
            Content = ByteString.CopyFrom(content),
        };
        if (label is not null)
        {
            spec.Labels[label] = "";
        }

        if (TeamStack is not null)
        {
            spec.Labels[Model.Backups.BackupLabels.Stack] = TeamStack;
        }

        CreateFileResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateFileAsync(new() { RequestId = id, Spec = spec }, daemon.Soon(ct)),
            ct
        );
        _created[response.File.Id] = name;
    }

    /// <summary>Creates a secret with a new name, and returns that.</summary>
    public async Task<string> CreateAsync(Credential credential, byte[] content, CancellationToken ct)
    {
        string prefix = TeamStack is null ? "" : $"{TeamStack}_";
        string name = $"{prefix}backup-{credential.File}-{daemon.NewName()[^6..]}";
        await CreateAsync(name, content, label: null, ct);
        return name;
    }

    /// <summary>Leaves the secrets that exist so far to a job that outlives the command.</summary>
    public void Keep() => _created.Clear();

    /// <summary>Runs work, and then removes the secrets that it has created and not kept. Names those that stay.</summary>
    public async Task UseAsync(Func<Task> work, TextWriter warnings)
    {
        try
        {
            await work();
        }
        finally
        {
            foreach (string id in await RemoveAsync(_created.Keys))
            {
                await warnings.WriteLineAsync(
                    $"warning: a secret is left: remove it with 'cluster secret rm {_created[id]}'"
                );
            }
        }
    }

    /// <summary>Removes the secrets that this instance has created, as far as that is possible now.</summary>
    public Task RemoveCreatedAsync() => RemoveAsync(_created.Keys);

    /// <summary>Removes the secrets with the label, as far as that is possible now.</summary>
    public async Task RemoveLabelledAsync(string label, CancellationToken ct)
    {
        List<Model.Objects.SecretRecord> secrets = await daemon.ListSecretsAsync(Model.States.SecretKind.Secret, ct);
        await RemoveAsync(
            secrets.Where(one => one.Labels.Get(label) is not null).Select(static one => one.Id.ToString())
        );
    }

    /// <summary>Returns the ids of the secrets that stay.</summary>
    private async Task<List<string>> RemoveAsync(IEnumerable<string> ids)
    {
        List<string> left = [];
        foreach (string id in ids)
        {
            RemoveFileRequest request = new()
            {
                RequestId = daemon.NewName(),
                Kind = FileKind.Secret,
                FileId = id,
            };
            try
            {
                await daemon.Control.RemoveFileAsync(request, daemon.Briefly(CancellationToken.None));
            }
            catch (RpcException)
            {
                // A job that is stopping still uses it. A secret that stays does no harm.
                left.Add(id);
            }
        }

        return left;
    }
}
