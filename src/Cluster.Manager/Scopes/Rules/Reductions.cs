using Cluster.Api.V1;
using Google.Protobuf.Collections;
using Task = Cluster.Api.V1.Task;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>Reduces the messages that several methods return to what a scope may see of them.</summary>
internal static class Reductions
{
    public static void Keep<T>(this RepeatedField<T> items, Func<T, bool> isKept)
    {
        T[] kept = [.. items.Where(isKept)];
        items.Clear();
        items.Add(kept);
    }

    public static void KeepKeys<T>(this MapField<string, T> items, Func<string, bool> isKept)
    {
        foreach (string key in items.Keys.Where(key => !isKept(key)).ToArray())
        {
            items.Remove(key);
        }
    }

    public static void ForEach<T>(this RepeatedField<T> items, Action<T> change)
    {
        foreach (T item in items)
        {
            change(item);
        }
    }

    public static void Redact(this ScopedView view, RepeatedField<string> texts)
    {
        for (int i = 0; i < texts.Count; i++)
        {
            texts[i] = view.Redact(texts[i]);
        }
    }

    /// <summary>Keeps what it takes to say where tasks run: names, states and platforms, and the scope's own volumes and images.</summary>
    public static Node Reduced(this ScopedView view, Node node)
    {
        NodeDescription told = node.Description ?? new();
        return new Node
        {
            Id = node.Id,
            Meta = node.Meta,
            Spec = new()
            {
                Name = node.Spec.Name,
                Role = node.Spec.Role,
                Availability = node.Spec.Availability,
            },
            Status = new()
            {
                State = node.Status.State,
                SinceTicks = node.Status.SinceTicks,
                Left = node.Status.Left,
            },
            Manager = node.Manager,
            Certificate = new() { Role = node.Certificate.Role },
            Leader = node.Leader,
            Description = new()
            {
                Hostname = node.Spec.Name,
                Os = told.Os,
                Architecture = told.Architecture,
                EngineVersion = told.EngineVersion,
                FeatureLevel = told.FeatureLevel,
                CopiesVolumes = told.CopiesVolumes,
                IdentifiesVolumes = told.IdentifiesVolumes,
                Images = { told.Images.Where(key => view.SeesImage(key) || view.OwnImageKeys.Contains(key)) },
                MultiPlatformImages = { told.MultiPlatformImages.Where(view.OwnImageKeys.Contains) },
                Volumes = { told.Volumes.Where(view.SeesVolume) },
                SharedVolumes = { told.SharedVolumes.Where(view.SeesVolume) },
                TaskData = { told.TaskData.Where(data => view.OwnsServiceName(data.Service)) },
                AllVolumes = told.AllVolumes is { } all
                    ? new() { Volumes = { all.Volumes.Where(one => view.SeesVolume(one.Name)) } }
                    : null,
            },
        };
    }

    public static void Reduce(ClusterInfo cluster)
    {
        cluster.Spec.ExternalCas.Clear();
        cluster.Spec.Restore?.Volumes.Clear();
    }

    /// <summary>An administrator may have moved the service here from another stack.</summary>
    public static void Reduce(this ScopedView view, Service service)
    {
        if (service.PreviousSpec is { } previous && !view.Owns(previous))
        {
            service.PreviousSpec = null;
        }

        // Only the words of a failure, and the routes that a rollback opens, can name other objects.
        if (service.Update is { Failures: > 0 } update)
        {
            update.Message = view.Redact(update.Message);
        }
        else if (service.Update?.Message.Split(Control.Exposure.Opening.StoredMark, 2) is [var reason, var openings])
        {
            service.Update.Message = reason + Control.Exposure.Opening.StoredMark + view.Redact(openings);
        }
    }

    public static void Reduce(this ScopedView view, Stack? stack)
    {
        if (stack is null)
        {
            return;
        }

        stack.OperationFailure = view.Redact(stack.OperationFailure);
        view.Reduce(stack.Release);

        // The error of a commit that was deployed is the verdict of its release.
        if (stack.Git?.Attempt is { Revision: > 0 } attempt)
        {
            attempt.Error = view.Redact(attempt.Error);
        }
    }

    public static void Reduce(this ScopedView view, Revision? revision)
    {
        if (revision is not null)
        {
            revision.Outcome = view.Redact(revision.Outcome);
            view.Reduce(revision.Release);
        }
    }

    /// <summary>A verdict quotes the errors of tasks.</summary>
    public static void Reduce(this ScopedView view, StackRelease? release)
    {
        if (release is not null)
        {
            release.Reason = view.Redact(release.Reason);
            view.Redact(release.Warnings);
        }
    }

    public static void Reduce(this ScopedView view, Task task)
    {
        if (task.Status is { } status)
        {
            status.Error = view.Redact(status.Error);
        }
    }

    public static void Reduce(this ScopedView view, ManagedVolume volume)
    {
        volume.Images.Clear();
        volume.Error = view.Redact(volume.Error);
        foreach (VolumeEvent news in new[] { volume.Event, volume.ReplicaEvent }.OfType<VolumeEvent>())
        {
            news.Message = view.Redact(news.Message);
        }
    }
}
