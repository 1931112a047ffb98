using Cluster.Api.V1;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>Reduces the events of a watch to those of a scope. An object that leaves the scope shows no more events.</summary>
internal static class WatchFilter
{
    public static Task<ClusterError?> BeginAsync(ScopedCall call)
    {
        call.ShownServices.UnionWith(call.View.OwnServices.Select(static service => service.Id.ToString()));
        return Task.FromResult<ClusterError?>(null);
    }

    /// <summary>Returns false if no event is left. The first batch never has any, and tells where the watch starts.</summary>
    public static bool Reduce(ScopedCall call, WatchBatch batch)
    {
        if (batch.Events.Count == 0)
        {
            return true;
        }

        ScopedView view = call.View;
        batch.Events.Keep(news => Reduce(view, call.ShownServices, news));

        // The tasks of a service come after it in a batch.
        call.ShownServices.ExceptWith(
            batch
                .Events.Where(static news => news is { Deleted: true, Service: not null })
                .Select(static news => news.Service.Id)
        );
        return batch.Events.Count > 0;
    }

    private static bool Reduce(ScopedView view, HashSet<string> shown, WatchEvent news)
    {
        switch (news.ObjectCase)
        {
            case WatchEvent.ObjectOneofCase.Service:
                return ReduceService(view, shown, news);
            case WatchEvent.ObjectOneofCase.Task when OwnsTask(view, shown, news.Task):
                view.Reduce(news.Task);
                view.Reduce(news.PreviousTask ?? new());
                return true;
            case WatchEvent.ObjectOneofCase.Node:
                news.Node = view.Reduced(news.Node);
                news.PreviousNode = news.PreviousNode is { } before ? view.Reduced(before) : null;
                return true;
            case WatchEvent.ObjectOneofCase.Network when view.Sees(news.Network):
                ForgetPreviousUnless(news, news.PreviousNetwork is { } network && view.Sees(network));
                return true;
            case WatchEvent.ObjectOneofCase.File when view.Sees(news.File):
                ForgetPreviousUnless(news, news.PreviousFile is { } file && view.Sees(file));
                return true;
            case WatchEvent.ObjectOneofCase.Stack when view.Covers(news.Stack.Name):
                view.Reduce(news.Stack);
                view.Reduce(news.PreviousStack);
                return true;
            case WatchEvent.ObjectOneofCase.Volume when view.SeesVolume(news.Volume.Name):
                view.Reduce(news.Volume);
                return true;
            default:
                return false;
        }
    }

    private static bool ReduceService(ScopedView view, HashSet<string> shown, WatchEvent news)
    {
        Service service = news.Service;
        bool isOneOff = service.Spec.Container.OneOff is not null;
        if (!view.Owns(service.Spec) && !(isOneOff && shown.Contains(service.Id)))
        {
            shown.Remove(service.Id);
            return false;
        }

        shown.Add(service.Id);
        view.Reduce(service);
        ForgetPreviousUnless(news, news.PreviousService is { } before && (isOneOff || view.Owns(before.Spec)));
        view.Reduce(news.PreviousService ?? new());
        return true;
    }

    private static bool OwnsTask(ScopedView view, HashSet<string> shown, V1.Task task) =>
        view.Store.GetService(new(ScopedView.IdOf(task.ServiceId))) is { } service
            ? view.Owns(service)
            : shown.Contains(task.ServiceId);

    private static void ForgetPreviousUnless(WatchEvent news, bool isSeen)
    {
        if (!isSeen)
        {
            news.ClearPrevious();
        }
    }
}
