using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Cluster.Age;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Keeps the cluster's age identities, and decrypts secrets with them. Plaintext goes only into secrets, whose content
/// no call returns.
/// </summary>
public static class SecretEncryption
{
    /// <summary>The current identity and the previous ones, which still decrypt.</summary>
    public const int MaxIdentities = 4;

    public static readonly RequestKind<ClusterRecord> RotateRequest = ClusterCommands.UpdateRequest with
    {
        Operation = "cluster.rotate-secret-recipient",
    };

    public static readonly RequestKind<ClusterRecord> RetireRequest = ClusterCommands.UpdateRequest with
    {
        Operation = "cluster.retire-secret-recipients",
    };

    private static ClusterError TooOld => FeatureLevels.TooLow("secrets cannot be encrypted");

    /// <summary>Returns the public keys, <c>age1…</c>, with the current one first.</summary>
    /// <param name="stack">Selects the keys of one stack. Empty selects those of the whole cluster.</param>
    public static IEnumerable<string> RecipientsOf(ClusterRecord cluster, string stack = "") =>
        IdentitiesOf(cluster, stack).Select(static identity => identity.Recipient);

    /// <summary>Whether an age file opens with the keys of a stack alone.</summary>
    public static bool IsForStack(ClusterRecord cluster, string stack, ReadOnlySpan<byte> file)
    {
        try
        {
            return stack.Length > 0 && AgeFile.Decrypt(file, IdentitiesOf(cluster, stack)) is not null;
        }
        catch (AgeException)
        {
            return false;
        }
    }

    /// <summary>Gives a cluster that has no identity its first one. That is the case after an upgrade.</summary>
    /// <param name="identity">A random key.</param>
    public static Result<ClusterRecord> EnsureIdentity(WorkingTransaction transaction, SecretIdentity identity) =>
        transaction.Cluster is { SecretIdentities.IsEmpty: false } cluster ? cluster : Rotate(transaction, identity);

    /// <summary>Makes a random key the current identity. The previous ones keep decrypting.</summary>
    public static Result<ClusterRecord> Rotate(WorkingTransaction transaction, SecretIdentity identity)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third } cluster)
        {
            return TooOld;
        }

        if (cluster.SecretIdentities.Count >= MaxIdentities)
        {
            return ClusterError.FailedPrecondition(
                $"the cluster already has {MaxIdentities} recipients: encrypt your files to the current one, "
                    + "and run 'cluster secret recipient --retire-previous' first"
            );
        }

        transaction.Put(cluster with { SecretIdentities = [.. cluster.SecretIdentities, identity] });
        return transaction.Cluster!;
    }

    /// <summary>Deletes all identities but the current one. Stored secrets do not depend on them.</summary>
    public static Result<ClusterRecord> RetirePrevious(WorkingTransaction transaction)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third } cluster)
        {
            return TooOld;
        }

        if (cluster.SecretIdentities.Count > 1)
        {
            transaction.Put(cluster with { SecretIdentities = [cluster.SecretIdentities[^1]] });
        }

        return transaction.Cluster!;
    }

    /// <summary>Returns the validated spec with its plaintext.</summary>
    internal static Result<SecretSpec> Open(StoreView view, SecretSpec spec)
    {
        // This refuses an encrypted config, whose plaintext every reader could see.
        if (SecretSpecValidator.Validate(spec) is { } error)
        {
            return error;
        }

        if (!spec.IsEncrypted)
        {
            return spec;
        }

        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third } cluster)
        {
            return TooOld;
        }

        Result<ImmutableArray<byte>> content = Decrypt(cluster, spec);
        return content.IsOk ? Open(view, spec with { Content = content.Value, IsEncrypted = false }) : content.Error!;
    }

    private static Result<ImmutableArray<byte>> Decrypt(ClusterRecord cluster, SecretSpec spec)
    {
        string problem;
        try
        {
            X25519Identity[] ofStack = spec.Labels.Get(StackRecord.Label) is { } stack
                ? IdentitiesOf(cluster, stack)
                : [];
            if (AgeFile.Decrypt(spec.Content.AsSpan(), [.. IdentitiesOf(cluster, ""), .. ofStack]) is { } content)
            {
                return ImmutableArray.Create(content);
            }

            problem = "it is encrypted to another recipient";
            if (RecipientsOf(cluster).FirstOrDefault() is { } recipient)
            {
                problem += $" than this cluster's, {recipient}";
            }
        }
        catch (AgeException e)
        {
            problem = e.Message;
        }

        return ClusterError.Invalid(
            $"secret {spec.Name} cannot be decrypted: {problem}; encrypt its content with 'cluster secret encrypt'"
        );
    }

    private static X25519Identity[] IdentitiesOf(ClusterRecord cluster, string stack) =>
        [.. cluster.SecretIdentities.Reverse().Select(identity => new X25519Identity(KeyOf(identity, stack)))];

    /// <summary>The key of a stack is derived, so it is rotated, retired and backed up with the cluster's.</summary>
    private static byte[] KeyOf(SecretIdentity identity, string stack)
    {
        byte[] key = [.. identity.Key];
        return stack.Length == 0 ? key : HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"cluster.stack.age {stack}"));
    }
}
