namespace Cluster.Client.CommandLine;

/// <summary>A terminal handed to a remote program, which gets every key unchanged and does its own echoing.</summary>
internal interface ITerminal : IDisposable
{
    (int Columns, int Rows) Size { get; }

    /// <summary>The raw key input.</summary>
    Stream Input { get; }
}
