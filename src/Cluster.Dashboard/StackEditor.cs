using System.Text;
using Cluster.Api.V1;
using Cluster.Compose;
using Cluster.Compose.Export;
using Cluster.Traefik;
using Grpc.Core;
using PinnedImage = Cluster.Model.Specs.PinnedImage;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;
using StackSpec = Cluster.Model.Specs.StackSpec;

namespace Cluster.Dashboard;

/// <summary>
/// Checks and deploys the Compose file of the page's editor. The file sees only the files and variables that the page
/// sends with it, and never those of the machine that serves the page: that may be a manager, with the cluster's keys.
/// </summary>
internal static class StackEditor
{
    private const string FileName = "stack.yml";

    /// <summary>
    /// The directory in which the sent files appear. It is deep, so that paths with <c>..</c> stay recognizable.
    /// </summary>
    private static readonly string Root = Path.GetFullPath("/(editor)"), Directory = Path.Join(Root, "1/2/3/4/5/6/7/8");

    /// <summary>A large file needs much memory while it is parsed, so files take turns.</summary>
    private static readonly SemaphoreSlim ParserTurn = new(1, 1);

    /// <summary>
    /// Returns a stack as a Compose file. Images have no digests, so that a changed tag takes effect.
    /// </summary>
    public static async Task<JsonNode> ExportAsync(ClusterConnection daemon, string name, CancellationToken ct)
    {
        StackSpec stack = await daemon.ReadStackSpecAsync(name, ct);
        IEnumerable<ServiceSpec> services = stack.Services.Select(static service => service with
        {
            Container = service.Container with { Image = ServiceForm.WithoutDigest(service.Container.Image) },
        });
        return new JsonObject { ["text"] = ComposeWriter.Write(stack with { Services = [.. services] }) };
    }

    /// <summary>Returns the file's problems, and what a deployment would change. No registry is asked.</summary>
    public static Task<JsonNode> CheckAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct) =>
        RunAsync(daemon, given, isTrial: true, ct);

    public static Task<JsonNode> DeployAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct) =>
        RunAsync(daemon, given, isTrial: false, ct);

    private static async Task<JsonNode> RunAsync(
        ClusterConnection daemon, JsonObject given, bool isTrial, CancellationToken ct)
    {
        ComposeResult file = await ParseAsync(given, ct);
        List<ComposeProblem> errors = [.. file.Errors], warnings = [.. file.Warnings];
        JsonObject answer = [];
        if (file.Stack is { } stack)
        {
            answer["name"] = stack.Name;
            warnings.AddRange(file.Builds.Where(static build => build.IsNamed).Select(static build =>
                Unplaced($"the editor does not build images: service {build.Service} uses the existing image {build.Image}")));
            errors.AddRange(FindRefusals(file).Select(Unplaced));
            try
            {
                if (errors.Count == 0) answer["changes"] = await SendAsync(stack);
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.InvalidArgument or StatusCode.FailedPrecondition
                or StatusCode.AlreadyExists or StatusCode.NotFound)
            {
                // A check deploys nothing in any case.
                string prefix = $"stack {stack.Name} was not deployed: ", detail = e.Status.Detail;
                errors.Add(Unplaced(isTrial && detail.StartsWith(prefix, StringComparison.Ordinal) ? detail[prefix.Length..] : detail));
            }
        }

        answer["errors"] = new JsonArray([.. errors.Select(Of)]);
        answer["warnings"] = new JsonArray([.. warnings.Select(Of)]);
        return answer;

        async Task<JsonArray> SendAsync(StackSpec spec)
        {
            bool renews = !isTrial && IsSet(given, "renew");
            IReadOnlyDictionary<string, PinnedImage> pins = await ImagePins.GetAsync(
                daemon, text => warnings.Add(Unplaced(text)), await ImagesAsync(daemon, spec, isTrial, ct),
                !renews, ct);
            Dictionary<string, PinnedImage> all = spec.Services.SelectMany(static service => service.Container.Images())
                .Distinct().ToDictionary(static image => image, image => pins.GetValueOrDefault(image, new(image, [])));
            DeployStackRequest request = new()
            {
                Spec = (spec with { Services = [.. spec.Services.Select(service => service.WithImages(all))] })
                    .ToProto(),
                Prune = IsSet(given, "prune"),
                TakeSnapshot = IsSet(given, "snapshot"),
                DryRun = isTrial,
            };
            DeployStackResponse response = await daemon.DeployAsync(request, ct);
            warnings.AddRange(response.Warnings.Concat(response.Notes).Select(Unplaced));
            answer["risks"] = JsonText.Of(response.Warnings);
            return DifferenceJson.Of(StackDifference.Of(response), response.Before?.ToModel(), response.After?.ToModel());
        }
    }

    private static async Task<ComposeResult> ParseAsync(JsonObject given, CancellationToken ct)
    {
        await ParserTurn.WaitAsync(ct);
        try
        {
            return ComposeReader.Read(InputOf(given));
        }
        finally
        {
            ParserTurn.Release();
        }
    }

    private static ComposeInput InputOf(JsonObject given)
    {
        Dictionary<string, byte[]> files = new(StringComparer.Ordinal);
        foreach ((string name, JsonNode? content) in given["files"] as JsonObject ?? [])
        {
            files[name] = content is JsonValue value && value.TryGetValue(out string? text)
                && System.Buffers.Text.Base64.IsValid(text)
                    ? Convert.FromBase64String(text)
                    : throw new PageError($"the uploaded file {name} is corrupt: add it again");
        }

        if (Text(given, "variables") is { } variables) files[".env"] = Encoding.UTF8.GetBytes(variables);
        return new ComposeInput
        {
            FileName = FileName,
            Text = Text(given, "text") ?? "",
            StackName = Text(given, "name"),
            Directory = Directory,

            // A browser tells only a file's name, so the name counts in any directory.
            ReadFile = path => path.StartsWith(Root + Path.DirectorySeparatorChar, StringComparison.Ordinal)
                ? files.GetValueOrDefault(Path.GetFileName(path))
                : throw new IOException("the editor reads only the files that you add to it: use a relative path"),
        };
    }

    /// <summary>Finds what only the command line can deploy.</summary>
    private static List<string> FindRefusals(ComposeResult file)
    {
        const string Advice = "'cluster stack deploy'";
        List<string> refusals = [.. file.Builds.Where(static build => !build.IsNamed).Select(static build =>
            $"service {build.Service} has no image, and the editor cannot build one: set an image, or use {Advice}")];
        foreach (ServiceSpec service in file.Stack!.Services)
        {
            string remedy = TraefikService.ConfiguresRoutes(service)
                ? $"the editor does not copy Traefik's files, so give them as configs, or use {Advice}"
                : "use a volume, a config, or an absolute path on the nodes";
            refusals.AddRange(service.Container.Mounts
                .Where(static mount => mount.Source.StartsWith(Root, StringComparison.Ordinal))
                .Select(mount => $"service {service.Name} mounts a relative path at {mount.Target}: {remedy}"));
        }

        return refusals;
    }

    /// <summary>
    /// A trial resolves only the names that services use already, because the user may be typing one.
    /// </summary>
    private static async Task<IEnumerable<string>> ImagesAsync(
        ClusterConnection daemon, StackSpec stack, bool isTrial, CancellationToken ct)
    {
        IEnumerable<string> images = stack.Services.SelectMany(static service => service.Container.Images());
        if (!isTrial) return images;
        HashSet<string> known =
        [
            .. (await daemon.ListServicesAsync(ct))
                .SelectMany(static row => row.Service.Spec.ToModel().Container.Images())
                .Where(static image => image.Contains('@', StringComparison.Ordinal))
                .SelectMany(static image => new[] { image, image.Split('@')[0] }),
        ];
        return images.Where(image => ImageReference.Parse(image) is { IsOk: true } name
            && known.Contains(name.Value.Familiar));
    }

    private static ComposeProblem Unplaced(string message) => new("", 0, 0, "", message);

    private static JsonObject Of(ComposeProblem problem) => new()
    {
        ["file"] = problem.File == FileName ? "" : Path.GetFileName(problem.File),
        ["line"] = problem.Line,
        ["column"] = problem.Column,
        ["key"] = problem.Key,
        ["message"] = problem.Message.Replace(Directory, ".", StringComparison.Ordinal),
    };

    private static bool IsSet(JsonObject given, string name) =>
        given[name] is JsonValue value && value.TryGetValue(out bool isSet) && isSet;

    private static string? Text(JsonObject given, string name) =>
        given[name] is JsonValue value && value.TryGetValue(out string? text) && text.Length > 0 ? text : null;
}
