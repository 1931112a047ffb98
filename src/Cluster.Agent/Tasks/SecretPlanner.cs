using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Model.Validation;

namespace Cluster.Agent.Tasks;

/// <summary>
/// The secrets and configs of a task as its container is to have them. Templates get the values of <see cref="Placeholders"/>, and what the task has
/// itself: <c>secret "NAME"</c> and <c>config "NAME"</c> by their names in the container, and <c>env "NAME"</c>, as in Swarm.
/// </summary>
internal sealed class FilePlanner(AgentCoreOptions node, TaskAssignment task, HeldFiles held)
{
    private readonly Placeholders _placeholders = new(node, task);
    private readonly ContainerSpec _container = task.Template.Container;

    /// <summary>Of the template that is filled in: what it shows of another file changes with that.</summary>
    private LiveRefresh? _refresh;

    /// <summary>All of them have come.</summary>
    public Result<ValueList<ContainerFile>> Plan()
    {
        List<ContainerFile> files = [];
        foreach (FileReference reference in _container.Files)
        {
            FileContent content = held.Get(reference.Id);
            ContainerFile file = new(
                reference.Kind, TargetOf(reference), reference.Uid, reference.Gid, reference.Mode, content.Bytes, content.Refresh);
            if (content.IsTemplate)
            {
                _refresh = content.Refresh;
                Result<string> filled = _placeholders.ExpandFile(
                    Encoding.UTF8.GetString(content.Bytes.AsSpan()), $"{reference.Kind.ToString().ToLowerInvariant()} {reference.Name}",
                    FileSpecValidator.MaxBytes(reference.Kind), Find);
                if (!filled.IsOk) return filled.Refusal!;
                file = file with { Content = [.. Encoding.UTF8.GetBytes(filled.Value)], Refresh = _refresh };
            }

            files.Add(file);
        }

        return files.ToValueList();
    }

    private static string TargetOf(FileReference reference) => reference.Target.Length > 0 ? reference.Target : reference.Name;

    private string? Find(string function, string name) => function switch
    {
        "secret" => ContentOf(FileKind.Secret, name),
        "config" => ContentOf(FileKind.Config, name),
        _ => VariableOf(name),
    };

    /// <summary>As it is kept: a template in it stays one.</summary>
    private string? ContentOf(FileKind kind, string target)
    {
        if (_container.Files.FirstOrDefault(file => file.Kind == kind && TargetOf(file) == target) is not { } found) return null;
        FileContent content = held.Get(found.Id);
        _refresh ??= content.Refresh;
        return Encoding.UTF8.GetString(content.Bytes.AsSpan());
    }

    /// <summary>One that is not set is empty, as in Swarm.</summary>
    private string? VariableOf(string name)
    {
        string prefix = name + "=";
        string value = _container.Env.LastOrDefault(entry => entry.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..] ?? "";
        Result<string> expanded = _placeholders.Expand(value, name);
        return expanded.IsOk ? expanded.Value : null;
    }
}
