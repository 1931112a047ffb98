namespace Cluster.Backups.Scheduling;

/// <summary>
/// The end of a complete backup. Its job can tell the command that has started it only through its log, and only this type
/// knows the form of that line.
/// </summary>
internal sealed record BackupCompletion(string Id, bool HasOmissions)
{
    public string ToLine() => $"Backup {Id} is complete{(HasOmissions ? ", except for what is left out" : "")}";

    /// <summary>Returns null for any other line.</summary>
    public static BackupCompletion? FromLine(string line)
    {
        string id = line.Split(' ').ElementAtOrDefault(1) ?? "";
        BackupCompletion[] forms = [new(id, HasOmissions: false), new(id, HasOmissions: true)];
        return Array.Find(forms, form => form.ToLine() == line);
    }
}
