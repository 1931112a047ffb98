using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Model.Objects;
using Cluster.Model.Validation;
using Google.Protobuf;
using HotReload = Cluster.Model.Specs.HotReload;
using SecretKind = Cluster.Model.States.SecretKind;

namespace Cluster.Cli.Secrets;

/// <summary>
/// <c>secret update</c> and <c>config update</c>: replace the content under the same name, for all services that use
/// it.
/// </summary>
internal sealed class SecretUpdateCommand : CliCommand
{
    private const string Rolling = "rolling", Live = "live";

    private readonly SecretKind _kind;
    private readonly string _noun;
    private readonly Option<string[]> _addLabels;
    private readonly Option<string[]> _removeLabels;
    private readonly Option<string> _refresh;
    private readonly Option<string> _signal;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _quiet;
    private readonly Option<bool>? _encrypted;
    private readonly Argument<string> _file;
    private readonly Argument<string?> _content;

    public SecretUpdateCommand(CliContext context, SecretKind kind)
        : base(context, "update", $"Replace the content of a {SecretReferenceSyntax.Name(kind)}; services that use it get a rolling update")
    {
        (_kind, _noun) = (kind, SecretReferenceSyntax.Name(kind));
        _addLabels = Texts("--label-add", "Add or update a label, key=value");
        _removeLabels = Texts("--label-rm", "Remove a label: its key, or key=value");
        _refresh = Text("--refresh", "rolling (new containers, using each service's update settings), or live: running containers see the new file");
        _signal = Text("--signal", "With --refresh live: signal to send to the containers afterwards, such as SIGHUP");
        _detach = Switch("--detach", "Do not wait for the services to be updated", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        if (kind == SecretKind.Secret) _encrypted = Switch("--encrypted", "FILE is encrypted to the cluster's recipient; the managers decrypt it");
        _file = One(_noun.ToUpperInvariant(), "Name, id or id prefix");
        _content = Added(new Argument<string?>("FILE")
        {
            Description = "File path, or - for standard input; without it only labels change",
            Arity = ArgumentArity.ZeroOrOne,
        });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        HotReload? refresh = ReadRefresh(flags);
        bool isEncrypted = _encrypted is not null && flags.GetValue(_encrypted);
        byte[]? content = flags.GetValue(_content) is { } path
            ? await SecretInput.ReadAsync(Context, daemon, _kind, path, isEncrypted, ct)
            : null;
        if (content is null && isEncrypted) throw new CliException("--encrypted needs FILE, or - for standard input");
        if (content is null && flags.GetResult(_addLabels) is null && flags.GetResult(_removeLabels) is null)
            throw new CliException($"nothing to update: give FILE, or - for standard input, with the new content of the {_noun}");
        string name = flags.GetRequiredValue(_file);
        StoredFile changed = await NewestVersion.ChangeAsync(async () =>
        {
            SecretRecord file = await daemon.GetFileAsync(_kind, name, ct);
            UpdateFileRequest request = new()
            {
                Kind = _kind.ToProto(),
                FileId = file.Id.ToString(),
                Version = file.Meta.Version,
                Labels = { Change(file, flags) },
                Refresh = refresh?.ToProto(),
            };
            if (content is not null) request.Content = isEncrypted ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(content);
            if (content is not null && isEncrypted) request.EncryptedContent = UnsafeByteOperations.UnsafeWrap(content);
            return (await daemon.ChangeAsync(
                id => daemon.Control.UpdateFileAsync(new UpdateFileRequest(request) { RequestId = id }, daemon.Soon(ct)), ct)).File;
        });
        await Output.WriteLineAsync(changed.Name);
        await Output.FlushAsync(ct);
        if (content is null || refresh is not null || flags.GetValue(_detach)) return;
        Service[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static listed => listed.Service).Where(
                service => service is { Removing: false, Update.State: UpdateState.Updating }
                    && service.Spec.Container.Files.Any(file => file.Id == changed.Id)),
        ];
        if (services.Length > 0) await ServiceWaiter.WaitAsync(daemon, Context, flags.GetValue(_quiet), services, flags.GetValue(_timeout), ct);
    }

    private HotReload? ReadRefresh(ParseResult flags)
    {
        string signal = flags.GetValue(_signal) ?? "", way = flags.GetValue(_refresh) ?? Rolling;
        if (way is not (Rolling or Live)) throw new CliException($"--refresh {way}: give {Rolling} or {Live}");
        if (way == Rolling)
            return signal.Length == 0 ? null : throw new CliException($"--signal requires --refresh {Live}: a rolling update creates new containers");
        HotReload refresh = new(signal);
        return HotReloadValidator.Validate(refresh) is { } error ? throw new CliException(error.Message) : refresh;
    }

    private SortedDictionary<string, string> Change(SecretRecord file, ParseResult flags)
    {
        SortedDictionary<string, string> labels = new(file.Labels.Items.ToDictionary(), StringComparer.Ordinal);
        foreach ((string key, string value) in LabelSyntax.Parse(flags.GetValue(_addLabels) ?? []).OrFail().Items) labels[key] = value;
        foreach (string key in flags.GetValue(_removeLabels) ?? [])
            if (!labels.Remove(LabelSyntax.KeyOf(key, labels.ContainsKey))) throw new CliException($"{_noun} {file.Name} has no label '{key}'");
        return labels;
    }
}
