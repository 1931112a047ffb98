namespace Cluster.Model.Validation;

/// <summary>Validates a node's requests to attach standalone containers to networks of the cluster.</summary>
public static class ContainerAttachmentValidator
{
    public static ClusterError? Validate(ValueList<ContainerAttachment> attachments)
    {
        if (attachments.Sum(static one => one.Length) > ContainerAttachment.MaxLength)
            return ClusterError.FailedPrecondition(
                "too many containers of one machine are on networks of the cluster: stop some, or run them as services");
        HashSet<TaskId> seen = [];
        foreach (ContainerAttachment one in attachments)
        {
            if (!seen.Add(one.Id)) return ClusterError.Invalid($"container {one.Id} is given twice");
            if (!TextRules.IsObjectName(one.Name))
                return ClusterError.Invalid($"container name '{one.Name}' is not allowed: {TextRules.ObjectNameForm}");
            if (EndpointValidator.Networks(one.Networks, NetworkMode.Bridge) is { } error) return error;
        }

        return null;
    }
}
