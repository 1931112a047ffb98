using System.Text;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Assignments;

/// <summary>
/// The service's labels that a container is made of: those that placeholders (<c>{{.Service.Labels.NAME}}</c>) in host name, environment, mounts and
/// templates of secrets and configs name, and all where one goes through all (<c>{{range .Service.Labels}}</c>). No other label leaves the managers,
/// whose disks hold it sealed, for a worker's, which does not.
/// </summary>
internal static class ServiceLabelReferences
{
    /// <param name="view">With the task's secrets and configs, which are there until it has ended.</param>
    /// <param name="labels">Of the service.</param>
    /// <param name="task">One of its tasks.</param>
    /// <param name="template">The task's.</param>
    public static Labels Of(StoreView view, Labels labels, TaskRecord task, TaskTemplate template)
    {
        if (labels.Items.IsEmpty) return labels;
        SortedSet<string> names = new(StringComparer.Ordinal);
        foreach (string text in template.Container.Templates()) Collect(text, names);
        foreach (FileReference reference in task.IsLive() ? template.Container.Files : [])
        {
            if (view.GetFile(reference.Id) is { IsTemplate: true } file) Collect(Encoding.UTF8.GetString(file.Content.AsSpan()), names);
        }

        if (names.Contains("")) return labels;
        return names.Count == 0 ? Labels.Empty : Labels.From(labels.Items.Where(label => names.Contains(label.Key)));
    }

    /// <param name="text">Read as it is by the nodes; what they refuse names nothing.</param>
    /// <param name="names">Takes the names; an empty one stands for all.</param>
    private static void Collect(string text, SortedSet<string> names)
    {
        if (!text.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return;
        if (GoTemplate.Parse(text, FileSpec.TemplateFunctions) is not { IsOk: true, Value: var template }) return;
        foreach (string[] field in template.Fields)
        {
            if (field is ["Service", "Labels", .. var name]) names.Add(string.Join('.', name));
            else if (field is [] or ["Service"]) names.Add("");
        }
    }
}
