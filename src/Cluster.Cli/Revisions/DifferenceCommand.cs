using Cluster.Client.Stacks;
using Cluster.Model.Objects;

namespace Cluster.Cli.Revisions;

/// <summary><c>service diff</c> and <c>stack diff</c>: compare two revisions field by field.</summary>
internal sealed class DifferenceCommand : CliCommand
{
    private readonly bool _isStack;
    private readonly Argument<string> _name;
    private readonly Argument<int?> _from;
    private readonly Argument<int?> _to;

    private DifferenceCommand(CliContext context, bool isStack, string description)
        : base(context, "diff", description)
    {
        _isStack = isStack;
        FormatsReport("{{json .Changes}}");
        _name = One(isStack ? "STACK" : "SERVICE", "Name, id or id prefix");
        _from = Number("FROM", "Revision from 'history' (default: the previous one)");
        _to = Number("TO", "Revision to compare with (default: the current one)");
    }

    public static DifferenceCommand OfServices(CliContext context) =>
        new(context, isStack: false, "Show what the last update of a service changed; revisions do not include the number of replicas");

    public static DifferenceCommand OfStacks(CliContext context) => new(
        context, isStack: true,
        "Show how a stack differs from its state before the last deployment, including later changes; 'cluster "
            + "stack deploy --dry-run' shows what the next deployment would change");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        string id = _isStack ? (await daemon.GetStackAsync(name, ct)).Id : (await daemon.GetServiceAsync(name, ct)).Service.Id;
        RevisionList list = await daemon.ListRevisionsAsync(id, ct);
        IReadOnlyList<Revision> revisions = list.Revisions;
        if (revisions.Count == 1 && flags.GetValue(_from) is null)
        {
            throw new CliException(_isStack
                ? $"stack {name} was deployed once: there is no earlier deployment to compare with; "
                    + "'cluster service diff SERVICE' shows what was changed in one of its services since"
                : $"service {name} has not changed since it was created, except possibly for its number of replicas");
        }

        Revision before = flags.GetValue(_from) is { } from ? Find(revisions, name, from) : revisions[^2];
        Revision after = flags.GetValue(_to) is { } to ? Find(revisions, name, to) : revisions[^1];
        IReadOnlyList<StackDifference> changes = RevisionChanges.Between(list, before, after, _isStack);
        JsonObject json = new() { ["From"] = before.Key.Number, ["To"] = after.Key.Number, ["Changes"] = ChangeJson.Of(changes) };
        await Report.WriteAsync(json, RevisionChanges.Describe(changes, _isStack));
        if (changes.Count == 0) await Context.Error.WriteLineAsync($"no differences between revisions {before.Key.Number} and {after.Key.Number}");
    }

    private static Revision Find(IReadOnlyList<Revision> revisions, string name, int number) =>
        revisions.FirstOrDefault(revision => revision.Key.Number == number)
            ?? throw new CliException(
                $"{name} has no revision {number}: there are {string.Join(", ", revisions.Select(revision => revision.Key.Number))}");

    private Argument<int?> Number(string name, string description) =>
        Added(new Argument<int?>(name) { Description = description, Arity = ArgumentArity.ZeroOrOne });
}
