using System.Globalization;
using Cluster.Model.Logs;

namespace Cluster.Containers.Logs.Retention;

/// <summary>
/// The file that says whose log a directory holds. Its lines are a magic word with the format version, the node, the
/// service's id and name, the slot and the stack. The directory's name has the task.
/// </summary>
internal static class LogSourceFile
{
    private const string Magic = "CLLOGSOURCE 1";
    private const int Fields = 6;

    /// <summary>Returns false on failure. A full disk must not keep a task from starting.</summary>
    public static bool TryWrite(LogDirectory directory, LogSource source)
    {
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{Magic}\n{source.NodeId}\n{source.ServiceId}\n{source.ServiceName}\n{source.Slot}\n{source.Stack}"
        );
        try
        {
            directory.Create();

            // Readers must never see a part of a stack's name.
            string unfinished = directory.Source + ".new";
            File.WriteAllText(unfinished, text);
            File.Move(unfinished, directory.Source, overwrite: true);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Returns null if the file is missing, damaged, or of an unknown version.</summary>
    public static LogSource? Read(LogDirectory directory, TaskId taskId)
    {
        string[] lines;
        try
        {
            lines = File.Exists(directory.Source) ? File.ReadAllText(directory.Source).Split('\n', Fields) : [];
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null; // it has just been moved or deleted
        }

        return
            lines is [Magic, var node, var service, var name, var slotText, var stack]
            && NodeId.TryParse(node, out NodeId nodeId)
            && ServiceId.TryParse(service, out ServiceId serviceId)
            && int.TryParse(slotText, NumberStyles.None, CultureInfo.InvariantCulture, out int slot)
            ? new LogSource(taskId, nodeId, serviceId, name, slot, stack)
            : null;
    }
}
