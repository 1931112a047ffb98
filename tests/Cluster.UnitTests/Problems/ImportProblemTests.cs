using Cluster.Control.Api;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Problems;

public sealed class ImportProblemTests
{
    private static readonly ImportMark Running = new(
        "swarm",
        "ssh://ann@old",
        ["proxy", "shop"],
        ImportStage.Switching,
        HasEnded: false
    );

    private readonly ProblemScene _scene = new();

    [Fact]
    public void An_import_is_a_problem_once_its_command_has_stopped_renewing_the_mark()
    {
        SecretRecord config = Store(Running.ToLabels());
        _scene.Run(45);
        Assert.Empty(_scene.Pass!.Problems);

        _scene.Run(30);
        ProblemRecord problem = _scene.Single(ProblemKinds.ImportInterrupted);
        Assert.True(
            problem
                is {
                    IsRoot: true,
                    Severity: ProblemSeverity.Critical,
                    NextCommand: "cluster import ssh://ann@old proxy shop"
                }
        );
        Assert.Contains("--undo", problem.Reason, StringComparison.Ordinal);

        _scene.Control.Change(transaction =>
            transaction.Put(config with { Labels = config.Labels.With("renewal", "1") })
        );
        _scene.Run(30);
        Assert.Empty(_scene.Pass!.Problems);
    }

    [Theory]
    [InlineData(ImportStage.Preparing, ProblemSeverity.Warning, "shop")]
    [InlineData(ImportStage.Undoing, ProblemSeverity.Critical, "shop --undo")]
    public void A_command_that_reports_its_failure_is_a_problem_at_once(
        ImportStage stage,
        ProblemSeverity severity,
        string commandEnd
    )
    {
        Store((Running with { Stage = stage, HasEnded = true }).ToLabels());
        _scene.Run(10);

        ProblemRecord problem = _scene.Single(ProblemKinds.ImportInterrupted);
        Assert.Equal(severity, problem.Severity);
        Assert.EndsWith(commandEnd, problem.NextCommand, StringComparison.Ordinal);
    }

    [Fact]
    public void A_config_cannot_put_another_command_into_the_status()
    {
        Store((Running with { Address = "ssh://old;reboot", HasEnded = true }).ToLabels());
        _scene.Run(10);

        Assert.Empty(_scene.Pass!.Problems);
    }

    private SecretRecord Store(Labels labels)
    {
        SecretSpec spec = new()
        {
            Kind = SecretKind.Config,
            Name = $"{ImportMark.NamePrefix}1",
            Labels = labels,
            Content = [1],
        };
        return _scene.Control.Do(transaction => SecretCommands.Create(transaction, spec, _scene.Control.Ids));
    }
}
