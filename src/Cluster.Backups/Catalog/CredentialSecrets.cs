using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Backups.Catalog;

/// <summary>Stores the credentials of a repository as secrets, through which jobs get them.</summary>
internal sealed class CredentialSecrets(DaemonConnection daemon)
{
    private readonly List<string> _created = [];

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

        CreateFileResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateFileAsync(new() { RequestId = id, Spec = spec }, daemon.Soon(ct)),
            ct
        );
        _created.Add(response.File.Id);
    }

    /// <summary>Removes the secrets that this instance has created, as far as that is possible now.</summary>
    public Task RemoveCreatedAsync() => RemoveAsync(_created);

    /// <summary>Removes the secrets with the label, as far as that is possible now.</summary>
    public async Task RemoveLabelledAsync(string label, CancellationToken ct)
    {
        List<Model.Objects.SecretRecord> secrets = await daemon.ListSecretsAsync(Model.States.SecretKind.Secret, ct);
        await RemoveAsync(
            secrets.Where(one => one.Labels.Get(label) is not null).Select(static one => one.Id.ToString())
        );
    }

    private async Task RemoveAsync(IEnumerable<string> ids)
    {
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
            }
        }
    }
}
