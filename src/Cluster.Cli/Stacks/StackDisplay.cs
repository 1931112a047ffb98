using System.Globalization;
using Cluster.Client.Services;
using Cluster.Model.States;

namespace Cluster.Cli.Stacks;

/// <summary>
/// Shows a line for each service of a stack. A terminal is updated in place; other output gets a line per change.
/// Thread-safe.
/// </summary>
internal sealed class StackDisplay(CliContext context, bool isQuiet)
{
    private readonly TextWriter _writer = isQuiet ? TextWriter.Null : context.Error;
    private readonly TextWriter _cursor = isQuiet ? TextWriter.Null : context.RawError;
    private readonly Lock _lock = new();
    private readonly List<Line> _services = [];
    private int _linesOnScreen;

    /// <summary>Adds a display for one service, whose line goes below the earlier ones.</summary>
    public IProgressDisplay AddService()
    {
        Line line = new(this);
        lock (_lock) _services.Add(line);
        return line;
    }

    private void Say(IReadOnlyList<string> lines)
    {
        lock (_lock)
        {
            foreach (string line in lines) context.Error.WriteLine(line);
            context.Error.Flush();
            _linesOnScreen = 0;
        }
    }

    private void Changed(Line line)
    {
        if (!context.IsTerminal)
        {
            _writer.WriteLine(line.Text);
            _writer.Flush();
            return;
        }

        if (_linesOnScreen > 0) _cursor.Write($"\e[{_linesOnScreen.ToString(CultureInfo.InvariantCulture)}A");
        _linesOnScreen = 0;
        foreach (Line service in _services.Where(service => service.Text.Length > 0))
        {
            _cursor.Write($"\e[2K{context.Fit(service.Text)}\n");
            _linesOnScreen++;
        }

        _writer.Flush();
    }

    private sealed class Line(StackDisplay display) : IProgressDisplay
    {
        public string Text { get; private set; } = "";

        public void Show(ServiceProgress progress)
        {
            string error = progress.Slots().Where(static task => !task.Status.State.IsTerminal()).Select(static task => task.Status.Error)
                .FirstOrDefault(static text => text.Length > 0, "").ReplaceLineEndings(" ");
            if (error.Length == 0) error = progress.Step.TrimStart(';', ' ');
            string suffix = error.Length == 0 ? "" : $", {error}";
            Set(string.Create(
                CultureInfo.InvariantCulture,
                $"{progress.Service.Spec.Name}: {progress.Rollout.Done} out of {progress.Rollout.Wanted} tasks{suffix}"));
        }

        public void Say(IReadOnlyList<string> lines) => display.Say(lines);

        public void Finish(string line) => Set(line);

        private void Set(string text)
        {
            lock (display._lock)
            {
                if (text == Text) return;
                Text = text;
                display.Changed(this);
            }
        }
    }
}
