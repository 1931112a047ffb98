using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>When deploy/ builds the programs again, and which version it gives them.</summary>
[Needs("git", "dpkg")]
public sealed class BuildCacheTests
{
    /// <summary>A source tree, and a fake SDK whose programs contain nothing but their build id.</summary>
    private const string Setup = """
        source deploy/lib/dotnet.sh
        source deploy/lib/programs.sh
        mkdir -p src/Cluster.{Daemon,Cli,Api,Agent} proto/{api,agent} docs tests
        cp "$SOURCES"/src/{Directory.Build.*,Native.*} src
        refers() { echo "<ProjectReference Include=\"../Cluster.$2/Cluster.$2.csproj\" />" >src/Cluster.$1/Cluster.$1.csproj; }
        refers Cli Api
        refers Daemon Agent
        refers Agent Api
        echo '<Protobuf Include="../../proto/api/*.proto" />' >src/Cluster.Api/Cluster.Api.csproj
        echo '<Protobuf Include="../../proto/agent/*.proto" />' >>src/Cluster.Agent/Cluster.Agent.csproj
        touch proto/{api,agent}/a.proto
        echo code >src/Cluster.Api/Code.cs
        commit

        DOTNET_ROOT=$out/dotnet
        find_dotnet() { :; }
        install_packages() { :; }
        install_sdk() {
            installed_sdk=$1
            mkdir -p "$DOTNET_ROOT/sdk/$1"
            echo "ILCompilerPackVersion=$2" >"$DOTNET_ROOT/sdk/$1/Microsoft.NETCoreSdk.BundledVersions.props"
        }
        fake_publish() {
            local name=cluster
            [[ $2 == *Cli ]] || name=clusterd
            mkdir -p "${@: -1}"
            grep -oP 'ClusterBuildId=\K\S+' <<<"$*" >"${@: -1}/$name"
            echo "$name" >>"$out/builds"
            eval "${during_build:-}"
        }
        dotnet_as_caller() {
            case $1 in
                --version) echo "$installed_sdk" ;;
                publish) fake_publish "$@" ;;
            esac
        }
        install_sdk 10.0.100 10.0.0
        """;

    [Theory]
    [InlineData("install_sdk 10.0.200 10.0.0", "cluster clusterd")]
    [InlineData("install_sdk 10.0.100 10.0.1", "cluster clusterd")]
    [InlineData("echo changed >src/Cluster.Api/Code.cs", "cluster clusterd")]
    [InlineData("echo changed >proto/api/a.proto", "cluster clusterd")]
    [InlineData("echo changed >>src/Native.props", "cluster clusterd")]
    [InlineData("echo new >src/Cluster.Cli/New.cs; commit", "cluster")]
    [InlineData("echo new >src/Cluster.Agent/New.cs", "clusterd")]
    [InlineData("echo changed >proto/agent/a.proto", "clusterd")]
    [InlineData("echo changed >deploy/systemd/clusterd.service", "")]
    [InlineData("git commit --quiet --amend --message 'same files, other commit'", "")]
    [InlineData("touch docs/page.md src/Cluster.Cli/README.md tests/Test.cs; commit", "")]
    public async Task Compiles_a_program_again_only_when_its_own_inputs_change(string change, string compiled)
    {
        string[] builds = await ScratchRepository.RunAsync(
            Setup,
            "build_programs; : >out/builds",
            change,
            "build_programs; sort out/builds"
        );

        Assert.Equal(compiled, string.Join(' ', builds));
    }

    [Theory]
    [InlineData("echo new >src/Cluster.Cli/New.cs")]
    [InlineData("echo changed >deploy/systemd/clusterd.service; commit")]
    public async Task A_cached_program_reports_the_version_of_the_new_source(string change)
    {
        string[] output = await ScratchRepository.RunAsync(
            Setup,
            "build_programs; earlier=$programs",
            change,
            "build_programs; source_id; cat $programs/{clusterd,cluster} $earlier/clusterd; echo $blank_build_id"
        );

        Assert.EndsWith($".{output[0]}", output[1], StringComparison.Ordinal);
        Assert.Equal(output[1], output[2]);
        Assert.NotEqual(output[1], output[3]);
        Assert.Equal(output[4].Length, output[1].Length);
    }

    [Fact]
    public async Task Compiles_both_programs_at_the_same_time()
    {
        const string Script = """
            both_began() { [[ $(wc -l <"$out/builds") == 2 ]]; }
            during_build='wait_until 300 both_began' build_programs
            sort out/builds
            """;

        Assert.Equal(["cluster", "clusterd"], await ScratchRepository.RunAsync(Setup, Script));
    }

    [Fact]
    public async Task A_clean_tree_is_named_after_its_commit()
    {
        string[] output = await ScratchRepository.RunAsync(
            Setup,
            "git rev-parse HEAD; build_programs; cat $programs/cluster"
        );

        Assert.Matches($@"^\d{{14}}\.g{output[0][..12]}$", output[1]);
    }

    [Theory]
    [InlineData("echo changed >src/Cluster.Api/Code.cs")]
    [InlineData("echo new >src/Untracked.cs")]
    [InlineData("rm -rf .git")]
    public async Task Any_other_tree_is_named_after_its_content(string change)
    {
        string[] ids = await ScratchRepository.RunAsync(
            Setup,
            change,
            "source_id; echo more >>src/Cluster.Api/Code.cs; source_id"
        );

        Assert.All(ids, id => Assert.Matches("^local[0-9a-f]{8}$", id));
        Assert.NotEqual(ids[0], ids[1]);
    }

    [Fact]
    public async Task Apt_prefers_the_later_build()
    {
        const string Script = """
            date() { command date --date "$now" "$@"; }
            echo changed >src/Cluster.Api/Code.cs
            earlier=0.2.0+$(now='2026-12-31 23:59:59' new_build_id)
            commit
            later=0.2.0+$(now='2027-01-01 00:00:00' new_build_id)
            dpkg --validate-version "$later"
            for other in 0.1.0 "$earlier" 0.2.1; do
                dpkg --compare-versions "$other" lt "$later" && echo older || echo newer
            done
            """;

        Assert.Equal(["older", "older", "newer"], await ScratchRepository.RunAsync(Setup, Script));
    }

    [Fact]
    public async Task Does_not_cache_a_build_whose_source_changed_meanwhile()
    {
        const string Script = """
            (during_build='echo changed >src/Cluster.Api/Code.cs' build_programs) || echo refused
            git restore src
            build_programs
            wc -l <out/builds
            """;

        Assert.Equal(["refused", "4"], await ScratchRepository.RunAsync(Setup, Script));
    }
}
