using System.Text.Json;
using Cluster.Containers.Spec;

namespace Cluster.Containers.Files;

/// <summary>
/// Passes secrets as environment variables without containerd seeing them: it keeps each container's spec in a database
/// on disk, and its shim writes the spec of each exec to a temporary file. So the spec has a marker in their place, and
/// the shim calls a script instead of runc. The script gives runc a copy of the spec with the variables, in the task's
/// in-memory file system. Exec commands and health checks inherit the marker from the first process.
/// </summary>
internal static class SecretVariables
{
    /// <summary>The file in the task's in-memory file system. The container cannot see it.</summary>
    public const string FileName = "variables";

    /// <summary>The values pass only through cat, so they are in no argument list. Any failure starts nothing.</summary>
    private const string Script = """
        set -eu
        export LC_ALL=C
        umask_before=$(umask)
        umask 077

        # usage: fill SPEC COPY
        fill() {
            spec=$(cat "$1")
            before=${spec%%"$marker"*}
            [ "$before" != "$spec" ] || { echo "$1 has no place for secret variables" >&2; exit 1; }
            {
                printf %s "$before"
                cat "$memory/variables"
                tail -c "+$((${#before} + ${#marker} + 1))" "$1"
            } >"$2"
        }

        previous= verb=
        for argument; do
            shift
            case $verb,$previous,$argument in
            ,*,create | ,*,exec) verb=$argument ;;
            create,--bundle,*)
                fill "$argument/config.json" "$memory/config.json"
                ln -sf "$memory/config.json" "$argument/config.json"
                ;;
            exec,--process,*)
                fill "$argument" "$memory/process.$$"
                exec 9<"$memory/process.$$"
                rm "$memory/process.$$"
                argument=/proc/self/fd/9
                ;;
            esac
            previous=$argument
            set -- "$@" "$argument"
        done
        umask "$umask_before"
        exec runc "$@"

        """;

    /// <summary>Returns the spec with the marker in place of the variables, including the image's of those names.</summary>
    public static OciSpec Mark(OciSpec spec, TaskId taskId, IEnumerable<ContainerSecret> variables)
    {
        IEnumerable<string> changes = variables.Select(static secret => secret.Variable).Append(MarkerOf(taskId));
        return spec with { Process = spec.Process with { Env = ProcessEnvironment.Add(spec.Process.Env, changes) } };
    }

    /// <summary>Writes the variables as they stand in a JSON array.</summary>
    public static void WriteVariables(Stream file, IEnumerable<ContainerSecret> variables)
    {
        ReadOnlySpan<byte> separator = [];
        foreach (ContainerSecret secret in variables)
        {
            file.Write(separator);
            file.Write("\""u8);
            file.Write(JsonEncodedText.Encode(secret.Variable).EncodedUtf8Bytes);
            file.Write("="u8);
            file.Write(JsonEncodedText.Encode(SecretVariable.ValueOf(secret.Content.AsSpan())).EncodedUtf8Bytes);
            file.Write("\""u8);
            separator = ","u8;
        }
    }

    public static string ScriptIn(string directory) => Path.Combine(directory, "runc");

    /// <summary>Writes the script, which holds no secret.</summary>
    /// <param name="directory">The task's directory, which stays as long as its container.</param>
    /// <param name="memory">The task's in-memory file system.</param>
    public static void WriteScript(string directory, string memory, TaskId taskId)
    {
        string path = ScriptIn(directory);
        string quotedMemory = memory.Replace("'", @"'\''", StringComparison.Ordinal);
        File.WriteAllText(path, $"#!/bin/sh\nmemory='{quotedMemory}'\nmarker='\"{MarkerOf(taskId)}\"'\n{Script}");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static string MarkerOf(TaskId taskId) => $"CLUSTER_SECRET_VARIABLES={taskId}";
}
