using System.Runtime.InteropServices;
using Cluster.Api.V1;
using Cluster.Model.Validation;
using FileKind = Cluster.Model.States.FileKind;
using FileSpec = Cluster.Model.Specs.FileSpec;

namespace Cluster.Cli.Files;

/// <summary><c>secret create</c> and <c>config create</c>: from a file or standard input; prints the id.</summary>
internal sealed class FileCreateCommand : CliCommand
{
    private readonly FileKind _kind;
    private readonly Option<string[]> _labels;
    private readonly Option<string> _template;
    private readonly Argument<string> _name;
    private readonly Argument<string> _file;

    public FileCreateCommand(CliContext context, FileKind kind)
        : base(context, "create", $"Create a {FileReferenceSyntax.Name(kind)} from a file, or from standard input: "
            + $"cluster {FileReferenceSyntax.Name(kind)} create {(kind == FileKind.Secret ? "db-password -" : "site.conf ./site.conf")}")
    {
        _kind = kind;
        _labels = Texts("--label", "Label, key=value", "-l");
        _name = One("NAME", "Name by which services refer to it");
        _file = One("FILE", "A path, or - for standard input");
        _template = Text("--template-driver", "golang: fill in {{.Node.Hostname}}, {{secret \"NAME\"}}, {{env \"NAME\"}} and the like for each task");
        if (kind == FileKind.Secret) NotBuiltSince("the cluster keeps secrets itself and asks no other store for them", "--driver", "-d");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        byte[] content = await InputFile.ReadAsync(Context, flags.GetRequiredValue(_file), FileSpecValidator.MaxBytes(_kind), ct);
        if (flags.GetValue(_template) is { } driver && driver != FileSpec.TemplateDriver)
            throw new CliException($"--template-driver {driver} is not known: allowed is {FileSpec.TemplateDriver}");
        FileSpec spec = new()
        {
            Kind = _kind,
            Name = flags.GetRequiredValue(_name),
            Labels = LabelSyntax.Parse(flags.GetValue(_labels) ?? []).OrFail(),
            Content = ImmutableCollectionsMarshal.AsImmutableArray(content),
            IsTemplate = flags.GetValue(_template) is not null,
        };
        if (FileSpecValidator.Validate(spec) is { } refusal) throw new CliException(refusal.Message);
        Api.V1.FileSpec proto = spec.ToProto();
        CreateFileResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateFileAsync(new CreateFileRequest { RequestId = id, Spec = proto }, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(response.File.Id);
    }
}
