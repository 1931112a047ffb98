namespace Cluster.Cli.Completion;

/// <summary><c>completion</c>: prints the shell script for Tab completion of commands, flags and names.</summary>
internal sealed class CompletionCommand : CliCommand
{
    private readonly Argument<string> _shell;

    public CompletionCommand(CliContext context)
        : base(context, "completion", "Print the shell script for tab completion of commands, flags and names: "
            + "for bash 'source <(cluster completion bash)', in ~/.bashrc")
    {
        _shell = One("SHELL", "bash, zsh or fish");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string shell = flags.GetRequiredValue(_shell);
        await Output.WriteAsync(shell switch
        {
            "bash" => Bash,
            "zsh" => Zsh,
            "fish" => Fish,
            _ => throw new CliException($"unknown shell '{shell}': you can use bash, zsh and fish"),
        });
    }

    // The directive [suggest:N] makes 'cluster' print the candidates for position N of the line, one per line. Bash
    // treats the text after '=' or ':' as a separate word, and replaces only that.
    private const string Bash = """
        _cluster_complete() {
            local IFS=$'\n' typed=${COMP_LINE:0:COMP_POINT} word=${COMP_WORDS[COMP_CWORD]}
            [[ $word == [=:] ]] && word=
            typed=${typed##*[[:space:]]}
            COMPREPLY=($(cluster "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null))
            COMPREPLY=("${COMPREPLY[@]#"${typed%"$word"}"}")
            [[ ${#COMPREPLY[@]} == 1 && ${COMPREPLY[0]} == *= ]] && compopt -o nospace
        }
        complete -o default -F _cluster_complete cluster

        """;

    private const string Zsh = """
        #compdef cluster
        _cluster() {
            local -a words_found
            words_found=("${(@f)$(cluster "[suggest:$CURSOR]" "$BUFFER" 2>/dev/null)}")
            compadd -- $words_found
        }
        compdef _cluster cluster

        """;

    private const string Fish = """
        complete -c cluster -f -a '(cluster "[suggest:"(string length -- (commandline -cp))"]" (commandline -cp) 2>/dev/null)'

        """;
}
