using System.Text;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Selects the service labels that a container needs: those that templates (<c>{{.Service.Labels.NAME}}</c>) reference
/// in the host name, environment, mounts, and templated secrets and configs, or all labels if a template iterates over
/// them (<c>{{range .Service.Labels}}</c>). A task also gets its stack's label, which the node stores with its log. No
/// other label is sent to workers, because only managers store labels encrypted.
/// </summary>
internal static class ServiceLabelReferences
{
    /// <param name="view">Contains the task's secrets and configs, which exist until it has terminated.</param>
    /// <param name="labels">The service's labels.</param>
    /// <param name="task">A task of the service.</param>
    /// <param name="template">The task's template.</param>
    public static Labels Of(StoreView view, Labels labels, TaskRecord task, TaskTemplate template)
    {
        Labels referenced = Of(view, labels, template.Container, withSecrets: task.IsLive());
        return labels.Get(StackRecord.Label) is { } stack ? referenced.With(StackRecord.Label, stack) : referenced;
    }

    public static Labels Of(StoreView view, Labels labels, ContainerSpec container, bool withSecrets)
    {
        if (labels.Items.IsEmpty) return labels;
        SortedSet<string> names = new(StringComparer.Ordinal);
        foreach (string text in container.Templates()) Collect(text, names);
        foreach (SecretReference reference in withSecrets ? container.Secrets : [])
        {
            if (view.GetSecret(reference.Id) is { IsTemplate: true } file) Collect(Encoding.UTF8.GetString(file.Content.AsSpan()), names);
        }

        if (names.Contains("")) return labels;
        return names.Count == 0 ? Labels.Empty : Labels.From(labels.Items.Where(label => names.Contains(label.Key)));
    }

    /// <param name="text">Is parsed as the nodes parse it; text that they reject references no label.</param>
    /// <param name="names">Receives the label names; an empty name stands for all labels.</param>
    private static void Collect(string text, SortedSet<string> names)
    {
        if (!text.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return;
        if (GoTemplate.Parse(text, SecretSpec.TemplateFunctions) is not { IsOk: true, Value: var template }) return;
        foreach (string[] field in template.Fields)
        {
            if (field is ["Service", "Labels", .. var name]) names.Add(string.Join('.', name));
            else if (field is [] or ["Service"]) names.Add("");
        }
    }
}
