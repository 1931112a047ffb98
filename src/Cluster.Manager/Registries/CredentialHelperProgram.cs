using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Manager.Registries;

/// <summary>
/// Runs <c>docker-credential-NAME get</c>, by the protocol of Docker's credential helpers: the registry is the input,
/// and the output is JSON with <c>Username</c> and <c>Secret</c>. No error contains the secret.
/// </summary>
/// <param name="searchPath">The directories with the programs, as in <c>PATH</c>.</param>
/// <param name="timeProvider">Measures the timeout.</param>
internal sealed class CredentialHelperProgram(string searchPath, TimeProvider timeProvider)
{
    /// <summary>Shorter than the deadline of <c>registry login</c>.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private const int MaxOutput = 64 * 1024;
    private const int MaxQuoted = 300;

    /// <summary>The name under which Docker, and so every helper, knows Docker Hub.</summary>
    private const string DockerHubAddress = "https://index.docker.io/v1/";

    /// <summary>Only the timeout ends a run, because several callers share its result.</summary>
    public async Task<Result<RegistryLogin>> GetAsync(string helper, string registry)
    {
        if (RegistryValidator.CredentialHelper(helper) is { } invalid)
        {
            return invalid;
        }

        string name = "docker-credential-" + helper;
        if (Find(name) is not { } program)
        {
            return Failure(name, $"is not on the PATH of clusterd ({searchPath}): install it on every manager");
        }

        try
        {
            ProgramResult result = await RunAsync(
                program,
                registry == RegistryName.Default ? DockerHubAddress : registry
            );
            return result.ExitCode == 0
                ? ReadLogin(name, registry, result.Output)
                : Failure(name, $"exited with code {result.ExitCode}{Quote(result)}");
        }
        catch (Win32Exception e)
        {
            return Failure(name, $"cannot be started: {e.Message}");
        }
        catch (OperationCanceledException)
        {
            return Failure(name, $"did not finish within {(int)Timeout.TotalSeconds} s");
        }
    }

    private static ClusterError Failure(string name, string reason) =>
        ClusterError.FailedPrecondition($"{name} {reason}");

    /// <summary>Given only a name, .NET would also search the working directory and that of clusterd.</summary>
    private string? Find(string name) => SearchPath.Candidates(name, searchPath).FirstOrDefault(File.Exists);

    private async Task<ProgramResult> RunAsync(string program, string input)
    {
        ProcessStartInfo start = new(program, ["get"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };

        // Helpers read their configuration from the home directory, which systemd does not name for a system service.
        start.Environment.TryAdd("HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile));
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using Process process = Process.Start(start)!;
        try
        {
            await WriteAsync(process.StandardInput, input);
            string[] outputs = await Task.WhenAll(
                ReadAsync(process.StandardOutput, timeout.Token),
                ReadAsync(process.StandardError, timeout.Token)
            );
            await process.WaitForExitAsync(timeout.Token);
            return new ProgramResult(process.ExitCode, outputs[0], outputs[1]);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    private static async Task WriteAsync(StreamWriter input, string text)
    {
        try
        {
            await using (input)
            {
                await input.WriteAsync(text);
            }
        }
        catch (IOException)
        {
            // The program has exited without reading. Its exit code and output say why.
        }
    }

    /// <summary>Keeps the start of the output, and reads the rest only so that the program does not block.</summary>
    private static async Task<string> ReadAsync(StreamReader output, CancellationToken ct)
    {
        char[] buffer = new char[MaxOutput];
        int count = await output.ReadBlockAsync(buffer, ct);
        await output.BaseStream.CopyToAsync(Stream.Null, ct);
        return new string(buffer, 0, count);
    }

    /// <summary>The protocol puts errors on standard output, but many helpers explain them on standard error.</summary>
    private static string Quote(ProgramResult result)
    {
        bool mayHaveSecret = result.Output.Contains("\"Secret\"", StringComparison.OrdinalIgnoreCase);
        string[] outputs = mayHaveSecret ? [result.Errors] : [result.Errors, result.Output];
        IEnumerable<string> lastLines = outputs
            .Select(static output => output.Trim().Split('\n')[^1])
            .Where(static line => line.Length > 0)
            .Select(static line => string.Concat(line.Where(static c => !char.IsControl(c)).Take(MaxQuoted)));
        return string.Concat(lastLines.Select(static line => ": " + line));
    }

    private static Result<RegistryLogin> ReadLogin(string name, string registry, string output)
    {
        RegistryLogin login;
        try
        {
            using JsonDocument json = JsonDocument.Parse(output);
            login = new RegistryLogin
            {
                User = TextOf(json.RootElement, "Username"),
                Password = TextOf(json.RootElement, "Secret"),
            };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return Failure(name, "did not print a JSON object with Username and Secret");
        }

        if (RegistryValidator.Credentials(registry, login.User, login.Password) is not null)
        {
            return Failure(name, $"printed no valid Username and Secret for {registry}");
        }

        return login;
    }

    /// <summary>Docker ignores the case of these names, and helpers rely on that.</summary>
    private static string TextOf(JsonElement json, string name) =>
        json.EnumerateObject()
            .Where(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(static property => property.Value.GetString())
            .FirstOrDefault()
        ?? "";

    private sealed record ProgramResult(int ExitCode, string Output, string Errors);
}
