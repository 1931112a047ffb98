using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>
/// Stacks, each from a file that somebody keeps: deployed again as it is, changed, or with a mistake in it, and removed at any time. The networks,
/// secrets and configs of a file have names that no other has, so that a spec means the same as long as it can be carried out.
/// </summary>
internal sealed class StackFiles(SimulationWorld world, SharedObjects shared, Random random)
{
    private static readonly string[] Names = ["app", "shop"];
    private readonly ServiceDrafts _drafts = new(new Random(random.Next()));
    private readonly Dictionary<string, StackSpec> _kept = new(StringComparer.Ordinal);
    private int _last;

    /// <summary>Something to do with a stack; null: not this time.</summary>
    public Operation? Draw(StoreSnapshot view)
    {
        if (!random.OneIn(8)) return null;
        string name = random.Pick(Names);
        StackRecord? stack = view.FindStackByName(name);
        if (stack is not null && random.OneIn(4)) return Remove(stack);
        if (stack is { Revision.Number: > 1 } && random.OneIn(6)) return RollBack(stack);
        StackSpec file = stack is not null && _kept.TryGetValue(name, out StackSpec? kept) && !random.OneIn(6) ? kept : New(name, view);
        if (random.OneIn(6)) return Deploy(WithMistake(file), stack);
        if (random.OneIn(2)) file = Changed(file, view);
        _kept[name] = file;
        return Deploy(file, stack);
    }

    /// <param name="spec">What the file says.</param>
    /// <param name="known">The stack that is to be changed. Whoever comes when it is gone looks again, instead of making all of it anew.</param>
    private Operation Deploy(StackSpec spec, StackRecord? known)
    {
        bool prune = random.OneIn(2);
        RequestId request = new(world.Ids.Next());
        world.StackChecks.Asked(request, spec, prune);
        return new Operation(
            StackCommands.DeployRequest.Operation,
            $"deploy stack {spec.Name} with {string.Join(", ", spec.Services.Select(service => service.Name))}{(prune ? " and no others" : "")}",
            request,
            tx => known is not null && tx.GetStack(known.Id) is null
                ? ClusterError.NotFound($"stack {known.Name} is gone")
                : WorkloadDriver.IdOf(StackCommands.Deploy(tx, spec, prune, world.Ids), deployment => deployment.Stack.Id.Value),
            (view, id) => view.GetStack(new StackId(id)) is { Removing: false });
    }

    private Operation RollBack(StackRecord stack) => new(
        StackCommands.RollbackRequest.Operation,
        $"roll back stack {stack.Name}",
        new RequestId(world.Ids.Next()),
        tx => WorkloadDriver.IdOf(StackCommands.Rollback(tx, stack.Id, 0, world.Ids), deployment => deployment.Stack.Id.Value),
        (view, id) => view.GetStack(new StackId(id)) is { Removing: false });

    private Operation Remove(StackRecord stack) => new(
        StackCommands.RemoveRequest.Operation,
        $"remove stack {stack.Name}",
        new RequestId(world.Ids.Next()),
        tx => WorkloadDriver.IdOf(StackCommands.Remove(tx, stack.Id), id => id.Value),
        (view, id) => view.GetStack(new StackId(id)) is null or { Removing: true }
            && StackMembers.ServicesOf(view, stack.Name).All(service => service.Removing));

    private StackSpec New(string name, StoreSnapshot view)
    {
        int number = ++_last;
        Labels labels = Labels.Empty.With(StackRecord.Label, name);
        Subnet subnet = random.OneIn(4) ? new Subnet(NetworkAddress.Parse($"172.21.{number % 250}.0"), 29) : default;
        StackSpec spec = new()
        {
            Name = name,
            Networks = [new NetworkSpec { Name = $"{name}_net{number}", Labels = labels, Subnet = subnet }],
            Secrets = [new SecretSpec
            {
                Kind = random.OneIn(2) ? SecretKind.Secret : SecretKind.Config,
                Name = $"{name}_file{number}",
                Labels = labels,
                Content = [(byte)number],
            }],
        };
        return spec with { Services = Enumerable.Range(1, random.Next(1, 4)).Select(service => Service(spec, service, view)).ToValueList() };
    }

    /// <summary>On networks of the stack and of others, with secrets and configs of both, all by their names.</summary>
    private ServiceSpec Service(StackSpec stack, int number, StoreSnapshot view)
    {
        ServiceSpec spec = shared.Use(_drafts.New($"{stack.Name}_s{number}"), view);
        IEnumerable<NetworkAttachment> others = spec.Networks.Where(attachment => stack.Networks.All(own => own.Name != attachment.Name));
        IEnumerable<SecretReference> otherFiles = spec.Container.Secrets.Where(reference => stack.Secrets.All(own => own.Name != reference.Name));
        return spec with
        {
            Labels = Labels.Empty.With(StackRecord.Label, stack.Name),
            Networks = stack.Networks.Select(own => new NetworkAttachment(own.Name, default, []))
                .Concat(others.Select(attachment => attachment with { Id = default })).ToValueList(),
            Container = spec.Container with
            {
                Secrets = stack.Secrets.Select(own => new SecretReference(own.Kind, own.Name, default, own.Name, 0, 0, SecretReference.DefaultMode))
                    .Concat(otherFiles.Select(reference => reference with { Id = default })).ToValueList(),
            },
        };
    }

    private StackSpec Changed(StackSpec file, StoreSnapshot view)
    {
        ServiceSpec one = random.Pick(file.Services.ToArray());
        IEnumerable<ServiceSpec> others = file.Services.Where(service => service != one);
        return random.Next(7) switch
        {
            0 when file.Services.Count > 1 => file with { Services = others.ToValueList() },
            1 => file with
            {
                Services = file.Services.Where(service => service.Name != $"{file.Name}_s4").Append(Service(file, 4, view)).ToValueList(),
            },
            2 => file with
            {
                Networks = file.Networks.Select(network => network with { Labels = network.Labels.With("tier", $"{random.Next(4)}") }).ToValueList(),
            },
            3 => file with { Secrets = file.Secrets.Select(own => own with { Labels = own.Labels.With("tier", $"{random.Next(4)}") }).ToValueList() },
            4 => file with { Secrets = file.Secrets.Select(own => own with { Content = [(byte)random.Next(256)] }).ToValueList() },
            _ => file with { Services = others.Append(_drafts.Changed(one)).ToValueList() },
        };
    }

    /// <summary>Mostly found when other members have been written already.</summary>
    private StackSpec WithMistake(StackSpec file) => random.Next(2) switch
    {
        0 => file with
        {
            Networks = file.Networks.Select(network => network with { Subnet = new Subnet(NetworkAddress.Parse("172.22.0.0"), 29) }).ToValueList(),
        },
        _ => file with
        {
            Services = [.. file.Services.SkipLast(1), file.Services[^1] with { Networks = [new NetworkAttachment("nowhere", default, [])] }],
        },
    };
}
