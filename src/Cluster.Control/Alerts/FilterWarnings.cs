using Cluster.Control.Api;
using Cluster.Control.Routes;
using Cluster.Control.Volumes;
using Cluster.Model.Alerts;
using Cluster.Model.Problems;

namespace Cluster.Control.Alerts;

/// <summary>
/// Finds names in the filters of receivers and silences that match nothing. They are warnings, not errors, because a
/// filter may be set up before its stack is deployed.
/// </summary>
public static class FilterWarnings
{
    public static IEnumerable<string> Of(StoreView view, ReceiverSpec receiver) =>
        receiver
            .Stacks.Where(stack => !HasStack(view, stack))
            .Select(stack => $"receiver {receiver.Name} selects stack '{stack}', which does not exist: check the name");

    public static IEnumerable<string> Of(StoreView view, SilenceSpec silence)
    {
        bool isOfStack = silence.Stack.Length > 0;
        if (isOfStack && !HasStack(view, silence.Stack))
        {
            return [$"the silence selects stack '{silence.Stack}', which does not exist: check the name"];
        }

        // A scoped identity must name its own stack, so it learns nothing about the others here.
        IEnumerable<string> subjects = isOfStack ? SubjectsOfStack(view, silence.Stack) : AllSubjects(view);
        if (silence.Subject.Length == 0 || subjects.Contains(silence.Subject))
        {
            return [];
        }

        string owner = isOfStack ? $"stack {silence.Stack} has no" : "the cluster has no node, stack,";
        return [$"{owner} service, replicated volume or route '{silence.Subject}': give its full name or id"];
    }

    /// <summary>Docker's client deploys a stack as labelled services, without a record of the stack.</summary>
    private static bool HasStack(StoreView view, string stack) =>
        view.FindStackByName(stack) is not null || StackMembers.ServicesOf(view, stack).Any();

    private static IEnumerable<string> AllSubjects(StoreView view) =>
        [
            ProblemSubject.Managers,
            RouteCommands.SettingsOf(view).DashboardHost,
            .. view.Nodes.SelectMany(static node => new[] { node.Name, node.Id.ToString() }),
            .. NamesAndIds(view, view.Stacks, [.. view.Services], view.Volumes),
        ];

    private static IEnumerable<string> SubjectsOfStack(StoreView view, string stack)
    {
        ServiceRecord[] services = [.. StackMembers.ServicesOf(view, stack)];
        HashSet<string> names = [.. services.Select(static service => service.Spec.Name)];
        return NamesAndIds(
            view,
            view.Stacks.Where(one => one.Name == stack),
            services,
            view.Volumes.Where(volume => names.Overlaps(VolumeTexts.ServicesOf(view, volume)))
        );
    }

    private static IEnumerable<string> NamesAndIds(
        StoreView view,
        IEnumerable<StackRecord> stacks,
        ServiceRecord[] services,
        IEnumerable<VolumeRecord> volumes
    )
    {
        HashSet<string> names = [.. services.Select(static service => service.Spec.Name)];
        IEnumerable<string> hosts =
            from service in RouteCommands.TableOf(view).Services
            where names.Contains(service.Name)
            from route in service.Routes
            select route.Host;
        return
        [
            .. stacks.SelectMany(static stack => new[] { stack.Name, stack.Id.ToString() }),
            .. services.SelectMany(static service => new[] { service.Spec.Name, service.Id.ToString() }),
            .. volumes.SelectMany(static volume => new[] { volume.Name, volume.Id.ToString() }),
            .. hosts,
        ];
    }
}
