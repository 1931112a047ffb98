using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// Detects which of many idle directories were written to, without polling each, through one-shot inotify watches. Used
/// by one thread, except for <see cref="Wake"/>.
/// </summary>
internal sealed class OutputWatch : IDisposable
{
    /// <summary>The size of an event's header. Its last field is the length of the name that follows.</summary>
    private const int HeaderBytes = 16;

    private readonly SafeFileHandle? _events = Interop.TryOpenWatch();
    private readonly Dictionary<int, TaskId> _quiet = [];
    private readonly byte[] _buffer = new byte[16 * 1024];

    /// <summary>
    /// Watches for the next write to a file in the task's directory. Returns false if the kernel refuses, for example
    /// because there are too many watches.
    /// </summary>
    public bool TryExpect(TaskId taskId, string directory)
    {
        int number = _events is null ? -1 : Interop.WatchOnce(_events, directory);
        if (number >= 0) _quiet[number] = taskId;
        return number >= 0;
    }

    /// <summary>Sleeps until an event arrives or <see cref="Wake"/> is called.</summary>
    public void Wait(TimeSpan limit)
    {
        if (_events is not null) Interop.WaitForWatch(_events, limit);
    }

    /// <summary>Wakes the waiting thread by removing a watch, which also produces an event. Thread-safe.</summary>
    public void Wake()
    {
        if (_events is not null) Interop.EndWatch(_events, Interop.WatchOnce(_events, "/"));
    }

    /// <summary>Returns the tasks that have written since the last call.</summary>
    public List<TaskId> TakeNews()
    {
        List<TaskId> news = [];
        for (int count; _events is not null && (count = Interop.ReadWatch(_events, _buffer)) > 0;)
        {
            for (int at = 0; at < count; at += HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(at + 12)))
            {
                int number = BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(at));
                if (_quiet.Remove(number, out TaskId taskId)) news.Add(taskId);
                else if (number < 0) TakeAll(news);
            }
        }

        return news;
    }

    public void Dispose() => _events?.Dispose();

    /// <summary>Handles an overflow of the kernel's event queue.</summary>
    private void TakeAll(List<TaskId> news)
    {
        news.AddRange(_quiet.Values);
        _quiet.Clear();
    }
}
