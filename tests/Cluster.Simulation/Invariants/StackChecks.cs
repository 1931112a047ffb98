using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// A stack is there as a whole or not at all, by what was asked and what is committed: after a deployment all is there that its file has, only
/// deployments make members, none goes unasked, and the stack's row is the last. So a stack that is there after the calm is complete.
/// </summary>
internal sealed class StackChecks(SimulationWorld world)
{
    private readonly Dictionary<RequestId, (StackSpec Spec, bool Prune)> _asked = [];

    public void Asked(RequestId request, StackSpec spec, bool prune) => _asked[request] = (spec, prune);

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        RequestRecord? request = batch.Changes.Select(change => change.After).OfType<RequestRecord>().FirstOrDefault();
        foreach (Change change in batch.Changes)
        {
            if (change.Row is StackRecord stack) CheckStack(state, stack, change.IsDeletion);
            else if (Member(change.Row) is { } member) CheckMember(before, state, change, member.Stack, member.Name, request?.Operation);
        }

        if (request is not null && _asked.TryGetValue(request.Id, out (StackSpec Spec, bool Prune) asked))
            CheckDeployed(before, batch, state, asked.Spec, asked.Prune);
    }

    public static bool IsDeployment(string? operation) =>
        operation == StackCommands.DeployRequest.Operation || operation == StackCommands.RollbackRequest.Operation;

    public static void CheckAll(StoreSnapshot state)
    {
        foreach ((string stack, string name) in MembersOf(state)) CheckHasStack(state, stack, name);
    }

    private static void CheckHasStack(StoreSnapshot state, string stack, string name) =>
        BreachException.Require(
            state.FindStackByName(stack) is not null, Breach.StackInPart, $"v{state.Version} has {name} of stack {stack}, which is not there");

    private void CheckMember(StoreSnapshot before, StoreSnapshot state, Change change, string stack, string name, string? operation)
    {
        bool isDeployment = IsDeployment(operation);
        if (!change.IsDeletion) CheckHasStack(state, stack, name);
        BreachException.Require(
            !change.IsCreation || isDeployment, Breach.StackInPart, $"v{state.Version} makes {name} of stack {stack}, which nobody has deployed");

        // That a service goes only when somebody asks for it is checked for all of them.
        StackRecord? former = before.FindStackByName(stack);
        bool mayGo = change.Row is ServiceRecord or SecretRecord { IsReplaced: true } || former is { Removing: true }
            || (change.Row is NetworkRecord network && former?.Leaving.Contains(network.Id) == true);
        BreachException.Require(
            !change.IsDeletion || mayGo, Breach.StackInPart, $"v{state.Version} deletes {name} of stack {stack}, which nobody has removed");
        bool isOfStack = isDeployment || operation == StackCommands.RemoveRequest.Operation;
        if (isOfStack && change.After is ServiceRecord service) world.Histories.ChangedWithOthers((ServiceRecord?)change.Before, service);
    }

    /// <summary>Null: there is none.</summary>
    public static string? FindMember(StoreSnapshot state, StackRecord stack) =>
        MembersOf(state).Where(member => member.Stack == stack.Name).Select(member => member.Name).FirstOrDefault();

    /// <summary>
    /// Nothing of the stack is left but what others use: services that are being removed, and wait for those that depend on them; and tasks of an
    /// earlier spec, which stay while the update of their service has paused or waits for a place, or while their node takes no tasks. Whether they
    /// may is checked with their services.
    /// </summary>
    public static bool IsHeldByOthers(StoreSnapshot state, StackRecord stack)
    {
        TaskTemplate[] users =
        [
            .. from task in state.Tasks
               where !task.Status.State.IsTerminal()
               let service = state.GetService(task.ServiceId)
               where service is not null && task.Template != service.Template
               select state.GetTemplate(task.Template),
            .. state.Services.Where(service => service.Removing && DependencyChecks.IsNeeded(state, service))
                .Select(service => state.GetTemplate(service.Template)!),
        ];
        return StackMembers.ServicesOf(state, stack.Name).All(service => service.Removing && DependencyChecks.IsNeeded(state, service))
            && StackMembers.NetworksOf(state, stack.Name).All(network => users.Any(template => template.Networks.Any(own => own.Id == network.Id)))
            && StackMembers.SecretsOf(state, stack.Name).All(file => users.Any(template => template.Container.Secrets.Any(own => own.Id == file.Id)));
    }

    private void CheckDeployed(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state, StackSpec spec, bool prune)
    {
        string? lacking = FindDifference(state, spec, prune);
        BreachException.Require(lacking is null, Breach.StackInPart, $"v{state.Version} deploys stack {spec.Name}, but {lacking}");
        if (FindDifference(before, spec, prune) is not null) return;

        // After a failed release, the same spec is a new release.
        if (before.FindStackByName(spec.Name)?.Release?.State == ReleaseState.Failed) return;

        // So it is after a superseded one, whose verdict is final too, and during an update. That release must leave the members alone.
        bool isRetry = before.FindStackByName(spec.Name)?.Release?.State == ReleaseState.Superseded
            || spec.Services.Any(service => before.FindServiceByName(service.Name) is { Update.IsUnfinished: true });
        if (isRetry && batch.Changes.All(static change => change.Row is StackRecord or Revision or RequestRecord)) return;

        // Deploying it again is how people let updates go on that have paused.
        if (spec.Services.Any(service => before.FindServiceByName(service.Name) is { Update.IsPaused: true })) return;
        object written = batch.Changes.FirstOrDefault(change => change.Table != Table.Requests, batch.Changes[0]).Row;
        throw new BreachException(Breach.StackInPart, $"v{state.Version} deploys stack {spec.Name} as it was, and writes {written}");
    }

    /// <summary>What is not as the file has it; null: nothing.</summary>
    private static string? FindDifference(StoreSnapshot state, StackSpec spec, bool prune)
    {
        if (state.FindStackByName(spec.Name) is not { Removing: false }) return "it is not there";
        if (spec.Networks.FirstOrDefault(wanted => !IsThere(state, wanted)) is { } network) return $"network {network.Name} is not as it is to be";
        if (spec.Secrets.FirstOrDefault(wanted => !IsThere(state, wanted)) is { } file) return $"{file} is not as it is to be";
        if (spec.Services.FirstOrDefault(wanted => !IsThere(state, wanted)) is { } service) return $"service {service.Name} is not as it is to be";
        if (!prune) return null;
        ServiceRecord? other = StackMembers.ServicesOf(state, spec.Name)
            .FirstOrDefault(row => !row.Removing && spec.Services.All(wanted => wanted.Name != row.Spec.Name));
        return other is null ? FindUnused(state, spec) : $"service {other.Spec.Name} is still there";
    }

    /// <summary>What the stack still has, and neither its file nor a service that goes on.</summary>
    private static string? FindUnused(StoreSnapshot state, StackSpec spec)
    {
        ServiceSpec[] users = [.. state.Services.Where(service => !service.Removing).Select(service => service.Spec)];
        ValueList<NetworkId> leaving = state.FindStackByName(spec.Name)!.Leaving;
        return StackMembers.NetworksOf(state, spec.Name)
            .Where(network => !leaving.Contains(network.Id) && spec.Networks.All(wanted => wanted.Name != network.Spec.Name)
                && !users.Any(user => user.Networks.Any(attachment => attachment.Id == network.Id)))
            .Select(network => $"network {network.Spec.Name} is still there")
            .Concat(StackMembers.SecretsOf(state, spec.Name)
                .Where(file => !file.IsReplaced && spec.Secrets.All(wanted => wanted.Name != file.Name)
                    && !users.Any(user => user.Container.Secrets.Any(reference => reference.Id == file.Id)))
                .Select(file => $"{file.Kind} {file.Name} is still there"))
            .FirstOrDefault();
    }

    private static bool IsThere(StoreSnapshot state, NetworkSpec wanted) =>
        state.FindNetworkByName(wanted.Name)?.Spec.Labels.Equals(wanted.Labels) == true;

    private static bool IsThere(StoreSnapshot state, ServiceSpec wanted) =>
        state.FindServiceByName(wanted.Name) is { Removing: false } row && Plain(row.Spec) == Plain(wanted)
            && row.Spec.Container.Secrets.All(file => state.GetSecret(file.Id) is { IsReplaced: false });

    private static bool IsThere(StoreSnapshot state, SecretSpec wanted) =>
        state.FindSecretByName(wanted.Kind, wanted.Name) is { } row && row.Labels.Equals(wanted.Labels)
            && row.Content.AsSpan().SequenceEqual(wanted.Content.AsSpan());

    /// <summary>Without what managers fill in, and without what a file does not say.</summary>
    private static ServiceSpec Plain(ServiceSpec spec) => spec with
    {
        ForceUpdate = 0,
        Networks = spec.Networks.Select(attachment => attachment with { Id = default }).ToValueList(),
        Container = spec.Container with { Secrets = spec.Container.Secrets.Select(reference => reference with { Id = default }).ToValueList() },
    };

    private void CheckStack(StoreSnapshot state, StackRecord stack, bool isGone)
    {
        world.Trace.Line("stack", $"v{state.Version} {stack.Name}: {(isGone ? "deleted" : stack.Removing ? "removing" : "deployed")}");
        if (!isGone) return;
        world.Counts.Add("stack: gone");
        string? left = FindMember(state, stack)
            ?? state.AddressClaims.Where(claim => state.GetNetwork(claim.Key.NetworkId) is null)
                .Select(claim => $"address {claim.Key.Address}").FirstOrDefault()
            ?? state.PublishedPorts.Where(port => state.GetService(port.ServiceId) is null).Select(port => $"port {port.Key.Port}").FirstOrDefault();
        BreachException.Require(left is null, Breach.StackInPart, $"v{state.Version} deletes stack {stack.Name} and leaves {left}");
    }

    private static IEnumerable<(string Stack, string Name)> MembersOf(StoreSnapshot state) =>
        state.Services.Concat<object>(state.Networks).Concat(state.Secrets).Select(Member).OfType<(string Stack, string Name)>();

    private static (string Stack, string Name)? Member(object row)
    {
        (Labels? labels, string name) = row switch
        {
            ServiceRecord service => (service.Spec.Labels, $"service {service.Spec.Name}"),
            NetworkRecord network => (network.Spec.Labels, $"network {network.Spec.Name}"),
            SecretRecord file => (file.Labels, $"{file.Kind} {file.Name}"),
            _ => (null, ""),
        };
        return labels?.Get(StackRecord.Label) is { } stack ? (stack, name) : null;
    }
}
