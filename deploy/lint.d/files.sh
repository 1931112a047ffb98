# shellcheck shell=bash
# Selects the files to lint. The working directory is the top of the repository.

# Files that are older than the linters, one path on each line. The list only shrinks.
exempt_list=deploy/lint.d/exempt-files

# The files of the working tree that git does not ignore.
all_files() {
    local path
    as_caller git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -zu |
        while IFS= read -r -d '' path; do
            [[ ! -f $path ]] || echo "$path"
        done
}

# new_files: those that are not exempt. Fails if the list names a missing file, whose exemption a move would lose.
new_files() {
    local files missing
    files=$(all_files)
    missing=$(grep -vxFf <(echo "$files") "$exempt_list" || true)
    [[ -z $missing ]] ||
        die "$exempt_list names files that do not exist: give moved ones their new path, and remove the others:"$'\n'"$missing"
    grep -vxFf "$exempt_list" <<<"$files" || true
}

# is_in_language FILE LANGUAGE
is_in_language() {
    local first_line shell_mark='^#(!.*[/ ](ba|da)?sh( |$)| shellcheck shell=)'
    case $1 in
        *.cs) [[ $2 == csharp ]] ;;
        *.js | *.mjs | *.cjs) [[ $2 == javascript ]] ;;
        *.sh | *.bash) [[ $2 == shell ]] ;;
        *) [[ $2 == shell ]] && IFS= read -r -n 100 first_line <"$1" && [[ $first_line =~ $shell_mark ]] ;;
    esac
}

# files_in_language LANGUAGE: filters the paths on stdin.
files_in_language() {
    local path
    while IFS= read -r path; do
        if is_in_language "$path" "$1"; then
            echo "$path"
        fi
    done
}
