using Cluster.Agent.Runtime;

namespace Cluster.Agent.Session;

/// <summary>Decodes the exec commands and input that the managers send.</summary>
internal static class ExecCodec
{
    private const uint LargestTerminal = ushort.MaxValue;

    public static ExecPlan ToModel(Api.V1.ExecStart start) => new(start.Command.ToValueList())
    {
        Env = start.Env.ToValueList(),
        User = start.User,
        WorkingDirectory = start.WorkingDirectory,
        IsInteractive = start.Interactive,
        ListsProcesses = start.ListProcesses,
        Signal = start.Signal,
        Attaches = start.Attach,
        Terminal = start.Terminal is { } size ? ToModel(size) : null,
    };

    /// <summary>Returns null for input that this version does not know.</summary>
    public static ExecInput? ToModel(Api.V1.ExecInput input) => input.InputCase switch
    {
        Api.V1.ExecInput.InputOneofCase.Data => new ExecInput.Typed(input.Data.Memory),
        Api.V1.ExecInput.InputOneofCase.End => new ExecInput.End(),
        Api.V1.ExecInput.InputOneofCase.Terminal => new ExecInput.Resized(ToModel(input.Terminal)),
        _ => null,
    };

    public static TerminalSize ToModel(Api.V1.TerminalSize size) =>
        new((int)Math.Min(size.Columns, LargestTerminal), (int)Math.Min(size.Rows, LargestTerminal));
}
