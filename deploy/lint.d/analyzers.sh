# shellcheck shell=bash
# Runs the .NET analyzers, with stricter rules for new files. The working directory is the top of the repository.

# The severities for a new file. A later line overrides an earlier one.
rules_for_new_files() {
    local sdk configs
    sdk=$(dotnet_as_caller --version)
    configs=$DOTNET_ROOT/sdk/$sdk/Sdks/Microsoft.NET.Sdk/analyzers/build/config
    # .editorconfig applies CA1416 (platform support) to some projects only.
    grep -hE '^dotnet_[^ ]*\.severity' "$configs/analysislevel_${sdk%%.*}_recommended.globalconfig" \
        .editorconfig deploy/lint.d/new-files.rules | grep -vF .CA1416.
}

# analyzer_config PROJECT_DIRECTORY RULES FILE...: a configuration with a section for each of the files in that project.
analyzer_config() {
    local project=$1 rules=$2 file
    shift 2
    echo "is_global = true"
    for file in "$@"; do
        [[ $file == "$project"/* ]] || continue
        # A section is named by an absolute path, with glob and comment characters escaped.
        sed 's/[][\\{},*?#;!]/\\&/g; s/.*/[&]/' <<<"$top/$file"
        echo "$rules"
        if [[ $project == tests/* ]]; then
            cat deploy/lint.d/new-tests.rules
        fi
    done
}

# write_if_changed FILE TEXT
write_if_changed() {
    cmp -s "$1" - <<<"$2" || as_caller tee "$1" <<<"$2" >/dev/null
}

# write_analyzer_configs FILE...: an unchanged configuration keeps its timestamp, so its project is not analyzed again.
write_analyzer_configs() {
    local rules project_file project content settings
    rules=$(rules_for_new_files)
    for project_file in {src,tests}/*/*.csproj; do
        project=${project_file%/*}
        content=$(analyzer_config "$project" "$rules" "$@")
        write_if_changed "$project/obj/lint.globalconfig" "$content"
        # Without the clone's path, so that another clone reuses the result.
        settings=(.editorconfig {.,src,tests}/Directory.Build.props "$project_file" deploy/lint.d/analyzers.targets)
        write_if_changed "$project/obj/lint.key" "$(cat - "${settings[@]}" <<<"${content//"[$top/$project/"/[}" | sha256sum)"
    done
}

# build_with_analyzers SOLUTION: a later Release build without analyzers reuses the output.
build_with_analyzers() {
    build_as_caller "$1" -c Release --no-restore -v q -nologo -clp:NoSummary -p:RunAnalyzers=true \
        "-p:CustomBeforeMicrosoftCommonTargets=$top/deploy/lint.d/analyzers.targets"
}
