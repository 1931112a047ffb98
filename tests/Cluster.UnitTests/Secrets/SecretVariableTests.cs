using System.Text;
using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Secrets;

public sealed class SecretVariableTests
{
    private readonly ControlScene _scene = new();

    [Theory]
    [InlineData("a", "a")]
    [InlineData("a\n", "a")]
    [InlineData("a\r\n", "a")]
    [InlineData("a\nb\n\n", "a\nb\n")]
    public void Drops_one_line_end(string content, string value) =>
        Assert.Equal(value, Encoding.UTF8.GetString(SecretVariable.ValueOf(Encoding.UTF8.GetBytes(content))));

    [Fact]
    public void Refuses_the_options_of_a_file()
    {
        ClusterError? error = SecretReferenceSyntax.Parse(SecretKind.Secret, "source=key,env=KEY,mode=0400").Error;
        Assert.Contains("are for files", error?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("env=", "variable name '' is not allowed")]
    [InlineData("env=A B", "variable name 'A B' is not allowed")]
    [InlineData("env=MODE", "the variable MODE is already set")]
    public void Refuses_a_name_that_is_invalid_or_taken(string option, string expected)
    {
        Create("value"u8.ToArray());
        ClusterError error = _scene.Refuses(t => ServiceCommands.Create(t, ServiceWith(option), _scene.Ids));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 1, "NUL byte")]
    [InlineData(0xff, 1, "not UTF-8")]
    [InlineData(65, SecretVariable.MaxBytes + 1, "more than 65536 bytes")]
    public void Refuses_content_that_no_variable_can_hold(byte value, int count, string expected)
    {
        byte[] content = [.. Enumerable.Repeat(value, count)];
        SecretRecord secret = Create(content);
        ClusterError created = _scene.Refuses(t => ServiceCommands.Create(t, ServiceWith("env=KEY"), _scene.Ids));
        Assert.Contains(expected, created.Message, StringComparison.Ordinal);

        secret = _scene.Do(Update(secret, "good"u8.ToArray(), refresh: null));
        _scene.Do(t => ServiceCommands.Create(t, ServiceWith("env=KEY"), _scene.Ids));
        Assert.Contains(
            expected,
            _scene.Refuses(Update(secret, content, refresh: null)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Changes_only_with_new_containers()
    {
        SecretRecord secret = Create("one"u8.ToArray());
        ServiceRecord before = _scene.Do(t => ServiceCommands.Create(t, ServiceWith("env=KEY"), _scene.Ids));

        ClusterError error = _scene.Refuses(Update(secret, "two"u8.ToArray(), new HotReload("")));
        _scene.Do(Update(secret, "two"u8.ToArray(), refresh: null));

        Assert.Contains("leave out --refresh live", error.Message, StringComparison.Ordinal);
        Assert.NotEqual(before.Template, _scene.State.GetService(before.Id)!.Template);
    }

    [Theory]
    [InlineData(ServiceMode.Replicated)]
    [InlineData(ServiceMode.Global)]
    public void Waits_until_an_older_node_is_upgraded(ServiceMode mode)
    {
        NodeId node = _scene.AddNode();
        Create("value"u8.ToArray());
        ServiceId web = _scene
            .Do(t => ServiceCommands.Create(t, ServiceWith("env=KEY") with { Mode = mode }, _scene.Ids))
            .Id;
        _scene.AgentsObey();
        Assert.Contains(
            "clusterd is too old",
            Assert.Single(_scene.CurrentOf(web)).Status.Error,
            StringComparison.Ordinal
        );

        _scene.SetNode(node, old => old with { Description = old.Description with { IdentifiesVolumes = true } });
        _scene.AgentsObey();

        Assert.Equal(TaskState.Running, Assert.Single(_scene.CurrentOf(web)).Status.State);
    }

    [Fact]
    public void Needs_the_third_feature_level()
    {
        ControlScene older = new(featureLevel: FeatureLevels.Second);
        ClusterError error = older.Refuses(t => ServiceCommands.Create(t, ServiceWith("env=KEY"), older.Ids));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec ServiceWith(string option)
    {
        SecretReference secret = SecretReferenceSyntax.Parse(SecretKind.Secret, $"source=key,{option}").Value;
        return new ServiceSpec
        {
            Name = "web",
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                Env = ["MODE=1"],
                Secrets = [secret],
            },
        };
    }

    private SecretRecord Create(byte[] content) =>
        _scene.Do(t =>
            SecretCommands.Create(
                t,
                new SecretSpec
                {
                    Kind = SecretKind.Secret,
                    Name = "key",
                    Content = [.. content],
                },
                _scene.Ids
            )
        );

    private Func<global::Cluster.Store.WorkingTransaction, Result<SecretRecord>> Update(
        SecretRecord secret,
        byte[] content,
        HotReload? refresh
    ) =>
        t =>
            SecretCommands.Update(
                t,
                secret.Kind,
                secret.Id,
                secret.Meta.Version,
                secret.Labels,
                [.. content],
                refresh,
                _scene.Ids
            );
}
