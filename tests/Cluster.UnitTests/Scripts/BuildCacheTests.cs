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
        mkdir src proto docs tests
        echo code >src/Code.cs
        commit

        DOTNET_ROOT=$out/dotnet
        find_dotnet() { :; }
        install_packages() { :; }
        install_sdk() {
            installed_sdk=$1
            mkdir -p "$DOTNET_ROOT/sdk/$1"
            echo "ILCompilerPackVersion=$2" >"$DOTNET_ROOT/sdk/$1/Microsoft.NETCoreSdk.BundledVersions.props"
        }
        fake_build() {
            local to=$(grep -oP 'ProgramOutput=\K\S+' <<<"$*")
            mkdir -p "$to"/Cluster.{Daemon,Cli}
            grep -oP 'ClusterBuildId=\K\S+' <<<"$*" | tee "$to/Cluster.Daemon/clusterd" >"$to/Cluster.Cli/cluster"
            echo built >>"$out/builds"
            eval "${during_build:-}"
        }
        dotnet_as_caller() {
            case $1 in
                --version) echo "$installed_sdk" ;;
                build) fake_build "$@" ;;
            esac
        }
        install_sdk 10.0.100 10.0.0
        """;

    [Theory]
    [InlineData("install_sdk 10.0.200 10.0.0", true)]
    [InlineData("install_sdk 10.0.100 10.0.1", true)]
    [InlineData("echo changed >src/Code.cs", true)]
    [InlineData("echo changed >deploy/systemd/clusterd.service", true)]
    [InlineData("git commit --quiet --amend --message 'same files, other commit'", true)]
    [InlineData("touch docs/page.md src/README.md tests/Test.cs; commit", false)]
    public async Task Builds_again_only_when_the_source_or_the_toolchain_changes(string change, bool buildsAgain)
    {
        const string BuildBothKinds = "build_programs; build_managed_programs";

        string[] builds = await ScratchRepository.RunAsync(
            Setup,
            BuildBothKinds,
            change,
            BuildBothKinds,
            "cat out/builds"
        );

        Assert.Equal(buildsAgain ? 4 : 2, builds.Length);
    }

    [Fact]
    public async Task A_clean_tree_is_named_after_its_commit()
    {
        string[] output = await ScratchRepository.RunAsync(
            Setup,
            "git rev-parse HEAD; build_programs; cat $programs/cluster"
        );

        Assert.Matches($@"^\d{{14}}\.g{output[0][..8]}$", output[1]);
    }

    [Theory]
    [InlineData("echo changed >src/Code.cs")]
    [InlineData("echo new >src/Untracked.cs")]
    [InlineData("rm -rf .git")]
    public async Task Any_other_tree_is_named_after_its_content(string change)
    {
        string[] ids = await ScratchRepository.RunAsync(Setup, change, "source_id; echo more >>src/Code.cs; source_id");

        Assert.All(ids, id => Assert.Matches("^local[0-9a-f]{8}$", id));
        Assert.NotEqual(ids[0], ids[1]);
    }

    [Fact]
    public async Task Apt_prefers_the_later_build()
    {
        const string Script = """
            date() { command date --date "$now" "$@"; }
            echo changed >src/Code.cs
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
            (during_build='echo changed >src/Code.cs' build_programs) || echo refused
            git restore src
            build_programs
            cat out/builds
            """;

        Assert.Equal(["refused", "built", "built"], await ScratchRepository.RunAsync(Setup, Script));
    }
}
