namespace Cluster.Cli.Terminals;

/// <summary>The terminal's size as the runtime reports it, on any system.</summary>
internal static class ConsoleSize
{
    public static (int Columns, int Rows) Read()
    {
        try
        {
            return (Console.WindowWidth, Console.WindowHeight);
        }
        catch (IOException)
        {
            // Windows tells the size only if some output goes to the console.
            return ((int)TypedInput.UsualSize.Columns, (int)TypedInput.UsualSize.Rows);
        }
    }
}
