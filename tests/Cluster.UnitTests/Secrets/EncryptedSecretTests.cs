using System.Text;
using Cluster.Age;
using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Cli.Backups;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Secrets;

public sealed class EncryptedSecretTests
{
    private const string Plaintext = "swordfish\n";

    private static readonly Labels OfStack = Labels.Empty.With(StackRecord.Label, "shop");

    private readonly ControlScene _scene = new();

    public EncryptedSecretTests() => Rotate(1);

    private string Recipient => SecretEncryption.RecipientsOf(_scene.State.Cluster!).First();

    [Fact]
    public void Derives_the_recipient_as_age_does() =>
        Assert.Equal(AgeKeys.Recipient, X25519Identity.Parse(AgeKeys.Identity)!.Recipient);

    [Fact]
    public void Stores_the_plaintext_and_changes_nothing_when_it_is_encrypted_anew()
    {
        Deploy(Armored(AgeKeys.Recipient, Recipient));
        SecretRecord secret = _scene.State.FindSecretByName(SecretKind.Secret, "shop_key")!;
        Assert.Equal(Plaintext, Encoding.UTF8.GetString(secret.Content.AsSpan()));

        Assert.Empty(Deploy(Armored(Recipient)).Changes);
        SecretRecord updated = _scene.Do(t =>
            SecretCommands.Update(
                t,
                secret.Kind,
                secret.Id,
                secret.Meta.Version,
                OfStack,
                [.. Armored(Recipient)],
                null,
                _scene.Ids,
                isEncrypted: true
            )
        );
        Assert.Equal(secret, updated);
    }

    [Theory]
    [InlineData(true, "\r\n", "")]
    [InlineData(true, "\n", "\n\n")]
    [InlineData(false, "\n", "")]
    [InlineData(false, "\n", "\n")]
    [InlineData(false, "\r\n", "")]
    [InlineData(false, "\r\n", "\r\n")]
    public void Accepts_changed_line_ends(bool isArmored, string lineEnd, string appended)
    {
        string file = Encoding.Latin1.GetString(isArmored ? Armored(Recipient) : Binary());

        Deploy(Encoding.Latin1.GetBytes(file.Replace("\n", lineEnd, StringComparison.Ordinal) + appended));

        Assert.Equal(Plaintext, Encoding.UTF8.GetString(Assert.Single(_scene.State.Secrets).Content.AsSpan()));
    }

    [Fact]
    public void Refuses_foreign_and_damaged_files_and_deploys_nothing()
    {
        byte[] modified = Binary();
        modified[^5] ^= 1;

        Assert.Contains(
            $"another recipient than this cluster's, {Recipient}",
            Refusal(Armored(AgeKeys.Recipient)),
            StringComparison.Ordinal
        );
        Assert.Contains("truncated or was modified", Refusal(modified), StringComparison.Ordinal);
        Assert.Contains("truncated", Refusal(Armored(Recipient)[..100]), StringComparison.Ordinal);
        string plain = Refusal(Encoding.UTF8.GetBytes(Plaintext));
        Assert.Contains("secret shop_key cannot be decrypted: it is not an age file", plain, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", plain, StringComparison.Ordinal);
    }

    [Fact]
    public void Never_decrypts_into_a_config()
    {
        SecretSpec config = SecretOf(Armored(Recipient)) with { Kind = SecretKind.Config };
        StackSpec stack = new() { Name = "shop", Secrets = [config] };

        ClusterError created = _scene.Refuses(t => SecretCommands.Create(t, config, _scene.Ids));
        ClusterError deployed = _scene.Refuses(t => StackCommands.Deploy(t, stack, prune: false, _scene.Ids));

        Assert.Contains("config shop_key cannot be encrypted", created.Message, StringComparison.Ordinal);
        Assert.Contains("config shop_key cannot be encrypted", deployed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Accepts_a_previous_recipient_until_it_is_retired()
    {
        byte[] earlier = Armored(Recipient);
        Deploy(earlier);
        Rotate(2);
        Assert.Empty(Deploy(earlier).Changes);

        _scene.Do(SecretEncryption.RetirePrevious);

        Assert.Contains("another recipient", Refusal(earlier), StringComparison.Ordinal);
        Assert.Empty(Deploy(Armored(Recipient)).Changes);
    }

    [Fact]
    public void Has_no_key_below_the_third_feature_level()
    {
        ControlScene older = new(featureLevel: FeatureLevels.Second);
        ClusterError error = older.Refuses(t => SecretEncryption.EnsureIdentity(t, IdentityOf(1)));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_encrypts_to_given_recipients_without_a_cluster()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Input = Plaintext;

        string file = await daemon.OkAsync("secret", "encrypt", "-r", Recipient, "-r", AgeKeys.Recipient);

        byte[]? content = AgeFile.Decrypt(Encoding.UTF8.GetBytes(file), [X25519Identity.Parse(AgeKeys.Identity)!]);
        Assert.Equal(Encoding.UTF8.GetBytes(Plaintext), content);
        Assert.NotEmpty(Deploy(Encoding.UTF8.GetBytes(file)).Changes);
        string error = await daemon.FailAsync("secret", "encrypt", "-r", AgeKeys.Identity);
        Assert.DoesNotContain(AgeKeys.Identity, error, StringComparison.Ordinal);
    }

    private static SecretIdentity IdentityOf(byte value) => new([.. Enumerable.Repeat(value, SecretIdentity.KeyBytes)]);

    private static byte[] Armored(params string[] recipients) =>
        Encoding.UTF8.GetBytes(
            AgeFile.Encrypt(
                Encoding.UTF8.GetBytes(Plaintext),
                recipients.Select(static key => X25519Recipient.Parse(key)!)
            )
        );

    private static SecretSpec SecretOf(byte[] file) =>
        new()
        {
            Kind = SecretKind.Secret,
            Name = "shop_key",
            Labels = OfStack,
            Content = [.. file],
            IsEncrypted = true,
        };

    private static StackSpec StackOf(byte[] file)
    {
        SecretReference key = new(SecretKind.Secret, "shop_key", default, "key", 0, 0, SecretReference.DefaultMode);
        ContainerSpec container = new() { Image = "lab/web:1", Secrets = [key] };
        return new StackSpec
        {
            Name = "shop",
            Secrets = [SecretOf(file)],
            Services =
            [
                new ServiceSpec
                {
                    Name = "shop_web",
                    Labels = OfStack,
                    Container = container,
                },
            ],
        };
    }

    private byte[] Binary()
    {
        string[] lines = Encoding.UTF8.GetString(Armored(Recipient)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return Convert.FromBase64String(string.Concat(lines[1..^1]));
    }

    private void Rotate(byte value) => _scene.Do(t => SecretEncryption.Rotate(t, IdentityOf(value)));

    private StackDeployment Deploy(byte[] file) =>
        _scene.Do(t => StackCommands.Deploy(t, StackOf(file), prune: false, _scene.Ids));

    private string Refusal(byte[] file) =>
        _scene.Refuses(t => StackCommands.Deploy(t, StackOf(file), prune: false, _scene.Ids)).Message;
}
