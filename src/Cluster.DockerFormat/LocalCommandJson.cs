using Cluster.Api.V1;

namespace Cluster.DockerFormat;

/// <summary>An exec in a standalone container, in the shape of Docker's API.</summary>
public static class LocalCommandJson
{
    public static JsonObject Of(LocalCommand command) => new()
    {
        ["ID"] = command.Id,
        ["ContainerID"] = command.Start.TaskId,
        ["Running"] = command.Running,
        ["ExitCode"] = command.HasExitCode ? command.ExitCode : null,
        ["ProcessConfig"] = new JsonObject
        {
            ["tty"] = command.Start.Terminal is not null,
            ["entrypoint"] = command.Start.Command.FirstOrDefault() ?? "",
            ["arguments"] = JsonText.Of(command.Start.Command.Skip(1)),
            ["privileged"] = false,
            ["user"] = command.Start.User,
        },
        ["OpenStdin"] = command.Start.Interactive,
        ["OpenStdout"] = true,
        ["OpenStderr"] = true,
        ["CanRemove"] = false,
        ["DetachKeys"] = command.Start.DetachKeys.ToBase64(),
    };
}
