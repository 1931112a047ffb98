using Cluster.Control.Api;
using Cluster.Control.Identities;
using Cluster.Control.Teams;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Teams;

/// <summary>A cluster whose commands pass the checks between teams, as those of users do.</summary>
internal sealed class TeamScene(int? featureLevel = null)
{
    public ControlScene Control { get; } = new(featureLevel: featureLevel);

    public StoreSnapshot State => Control.State;

    public static ServiceSpec SpecOf(string stack, string name, int replicas = 1) =>
        new()
        {
            Name = $"{stack}_{name}",
            Labels = Labels.Empty.With(StackRecord.Label, stack),
            Replicas = replicas,
            Container = new() { Image = "lab/web:1" },
        };

    /// <summary>Creates a team with the stacks that begin with its name.</summary>
    public void AddTeam(string name, params string[] quotas) =>
        Do(t => TeamCommands.Create(t, name, new() { AddedStacks = [$"{name}*"] }, quotas));

    /// <summary>Adds a node of this version, which has the teams' firewall.</summary>
    public void AddNode(string name = "w")
    {
        NodeId id = Control.AddNode(name);
        NodeRecord node = State.GetNode(id)!;
        Control.Change(t =>
            t.Put(node with { Description = node.Description with { FeatureLevel = FeatureLevels.Fourth } })
        );
    }

    public T Do<T>(Func<WorkingTransaction, Result<T>> command)
    {
        T value = Control.Do(TeamBoundaries.Around(command));
        Control.Settle();
        return value;
    }

    public string Refusal<T>(Func<WorkingTransaction, Result<T>> command)
    {
        ClusterError? error = TeamBoundaries.Around(command)(new(State, Control.Now)).Error;
        Assert.NotNull(error);
        return error.Message;
    }

    public Func<WorkingTransaction, Result<ServiceRecord>> Create(ServiceSpec spec) =>
        t => ServiceCommands.Create(t, spec, Control.Ids);

    public static Func<WorkingTransaction, Result<ServiceRecord>> Update(
        string name,
        Func<ServiceSpec, ServiceSpec> change
    ) =>
        t =>
            t.FindServiceByName(name) is { } service
                ? ServiceCommands.Update(t, service.Id, service.Meta.Version, change(service.Spec))
                : ClusterError.NotFound(name);

    /// <summary>Records a session of an hour, with its own stack or in teams.</summary>
    public IdentityRecord LogIn(string user, string? stack = null, params string[] teams)
    {
        IdentityRecord record = new()
        {
            Id = new(Control.Ids.Next()),
            Name = user,
            Role = UserRole.Operator,
            Origin = IdentityOrigin.Link,
            Scope = stack is null ? AccessScope.Nothing : AccessScope.Parse([stack], ["secret:smtp"]).Value,
            Teams = [.. teams],
            RootDigest = IdentityRules.TrustedRootDigests(State)[0],
            ExpiresAt = Control.Now + TimeSpan.FromHours(1),
        };
        Do(t => IdentityRecording.Record(t, record, ""));
        return record;
    }

    public string? RightsOf(IdentityRecord record) =>
        TeamRights.ScopeOf(State, State.GetIdentity(record.Id)!)?.ToString();
}
