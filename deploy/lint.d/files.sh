# shellcheck shell=bash
# Selects the files to lint. The working directory is the top of the repository.

# require_history BASELINE
require_history() {
    as_caller git merge-base --is-ancestor "$1" HEAD ||
        die "needs the git history back to commit $1 to find new files: use a full clone, or run 'git fetch --unshallow'"
}

# changes_since BASELINE: additions, deletions and renames, oldest first, in git's raw format.
# Each commit is compared with its parent, because a moved file that was edited later may no longer resemble the baseline.
changes_since() (
    local format=(--raw -z --no-abbrev --find-renames -l0 --diff-filter=ADR)
    as_caller git rev-list --reverse --topo-order "$1..HEAD" |
        as_caller git diff-tree --stdin -r --no-commit-id "${format[@]}"
    as_caller git diff-index --cached "${format[@]}" HEAD

    # git sees an unstaged move only if the index lists the new path, so add it to a copy of the index.
    index=$(as_caller mktemp)
    trap 'rm -f "$index"' EXIT
    as_caller cp "$(as_caller git rev-parse --git-path index)" "$index"
    as_caller env GIT_INDEX_FILE="$index" git add --intent-to-add --ignore-removal .
    as_caller env GIT_INDEX_FILE="$index" git diff "${format[@]}"
)

# new_files BASELINE: the files that do not descend from a file of that commit, one per line.
new_files() {
    local path new_path change blob_before blob_after status
    local -A old_paths=() deleted_blobs=()
    while IFS= read -r -d '' path; do
        old_paths[$path]=1
    done < <(as_caller git ls-tree -r -z --name-only "$1")

    while read -r -d '' change && IFS= read -r -d '' path; do
        read -r _ _ blob_before blob_after status <<<"$change"
        case $status in
            R*)
                IFS= read -r -d '' new_path
                old_paths[$new_path]=${old_paths[$path]:-}
                old_paths[$path]=
                ;;
            D)
                deleted_blobs[$blob_before]=${old_paths[$path]:-}
                old_paths[$path]=
                ;;
            A) old_paths[$path]=${deleted_blobs[$blob_after]:-} ;; # old only if it reverts a deletion
        esac
    done < <(changes_since "$1")
    wait $! # fails if git did

    as_caller git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -zu |
        while IFS= read -r -d '' path; do
            if [[ -f $path && -z ${old_paths[$path]:-} ]]; then
                echo "$path"
            fi
        done
}

# language_of FILE: prints nothing for a file that has no linter.
language_of() {
    case $1 in
        *.cs) echo csharp ;;
        *.js | *.mjs | *.cjs) echo javascript ;;
        *.sh | *.bash) echo shell ;;
        *) LC_ALL=C sed -nE 's/^#(!.*[/ ](ba|da)?sh\b| shellcheck shell=).*/shell/p; q' -- "$1" ;;
    esac
}

# files_in_language LANGUAGE: filters the paths on stdin.
files_in_language() {
    local path
    while IFS= read -r path; do
        if [[ $(language_of "$path") == "$1" ]]; then
            echo "$path"
        fi
    done
}
