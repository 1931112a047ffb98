using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Model.Validation;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Produces a task's secrets and configs as its container will see them. As in Swarm, templates can use the values of
/// <see cref="TaskTemplateExpander"/> and the task's own data: <c>secret "NAME"</c> and <c>config "NAME"</c> by their names
/// in the container, and <c>env "NAME"</c>.
/// </summary>
internal sealed class SecretPlanner(AgentCoreOptions node, TaskAssignment task, SecretStore held)
{
    private readonly TaskTemplateExpander _placeholders = new(node, task);
    private readonly ContainerSpec _container = task.Template.Container;

    /// <summary>
    /// The hot reload setting of the template being expanded. A template that includes another secret or config changes
    /// with it.
    /// </summary>
    private HotReload? _refresh;

    /// <summary>Requires that all of the task's secrets and configs have arrived.</summary>
    public Result<ValueList<ContainerSecret>> Plan()
    {
        List<ContainerSecret> files = [];
        foreach (SecretReference reference in _container.Secrets)
        {
            SecretContent content = held.Get(reference.Id);
            ContainerSecret file = new(
                reference.Kind, TargetOf(reference), reference.Uid, reference.Gid, reference.Mode, content.Bytes, content.Refresh);
            if (content.IsTemplate)
            {
                _refresh = content.Refresh;
                Result<string> filled = _placeholders.ExpandSecret(
                    Encoding.UTF8.GetString(content.Bytes.AsSpan()), $"{reference.Kind.ToString().ToLowerInvariant()} {reference.Name}",
                    SecretSpecValidator.MaxBytes(reference.Kind), Find);
                if (!filled.IsOk) return filled.Error!;
                file = file with { Content = [.. Encoding.UTF8.GetBytes(filled.Value)], Refresh = _refresh };
            }

            if (reference.IsVariable && SecretVariable.CheckContent(reference, file.Content.AsSpan()) is { } unfit) return unfit;
            files.Add(file with { Variable = reference.Variable });
        }

        return files.ToValueList();
    }

    private static string TargetOf(SecretReference reference) => reference.Target.Length > 0 ? reference.Target : reference.Name;

    private string? Find(string function, string name) => function switch
    {
        "secret" => ContentOf(SecretKind.Secret, name),
        "config" => ContentOf(SecretKind.Config, name),
        _ => VariableOf(name),
    };

    /// <summary>Returns the stored content; a template in it is not expanded.</summary>
    private string? ContentOf(SecretKind kind, string target)
    {
        if (_container.Secrets.FirstOrDefault(file => file.Kind == kind && TargetOf(file) == target) is not { } found) return null;
        SecretContent content = held.Get(found.Id);
        _refresh ??= content.Refresh;
        return Encoding.UTF8.GetString(content.Bytes.AsSpan());
    }

    /// <summary>An unset variable is empty, as in Swarm.</summary>
    private string? VariableOf(string name)
    {
        string prefix = name + "=";
        string value = _container.Env.LastOrDefault(entry => entry.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..] ?? "";
        Result<string> expanded = _placeholders.Expand(value, name);
        return expanded.IsOk ? expanded.Value : null;
    }
}
