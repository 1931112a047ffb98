# shellcheck shell=bash
# Manual pages: of programs, out of what '--help' prints, and of docs/.

# write_manual PROGRAM SECTION DIRECTORY VERSION: a page for the program, and one for each of its commands, as in cluster-service-create(1). A row
# of the help may name several commands.
write_manual() {
    local pages=("$(basename "$1")") index page help name
    for ((index = 0; index < ${#pages[@]}; index++)); do
        page=${pages[index]}
        # shellcheck disable=SC2086 # the words of a command
        help=$("$1" ${page#"${pages[0]}"} --help)
        to_manual "$page" "$2" "$4" <<<"$help" | gzip -9n >"$3/${page// /-}.$2.gz"
        while read -r name; do pages+=("$page $name"); done < <(awk '
            /^[A-Z].*:$/ { inside = /[Cc]ommands:$/ }
            inside && /^  [^ ]/ { for (i = 1; sub(/,$/, "", $i); i++) print $i; print $i }' <<<"$help")
    done
}

# to_manual PAGE SECTION VERSION: help on stdin, roff on stdout. A line of a list has two parts, with two spaces or more between them.
to_manual() {
    sed 's/\\/\\e/g' | awk -v page="$1" -v file="${1// /-}" -v section="$2" -v version="$3" '
        function text(line) { sub(/^ +/, "", line); gsub(/-/, "\\-", line); return line ~ /^[.\047]/ ? "\\&" line : line }
        BEGIN { printf ".TH \"%s\" %s \"\" \"cluster %s\" \"Cluster\"\n", toupper(file), section, version }
        /^[^ ].*:$/ {
            heading = substr($0, 1, length($0) - 1)
            if (heading == "Usage") print ".SH SYNOPSIS"; else if (heading != "Description") print ".SH " toupper(heading)
            next
        }
        /^ *$/ { next }
        heading == "Description" { printf "%s%s\n", described++ ? "" : ".SH NAME\n" file " \\- ", text($0); next }
        heading == "Usage" { print text($0); next }
        {
            gap = match(substr($0, 3), /  +/)
            print ".TP\n.B " text(gap ? substr($0, 3, gap - 1) : $0)
            if (gap) print text(substr($0, gap + 2))
            if (heading ~ /[Cc]ommands$/) listed = 1
        }
        END {
            if (listed) print ".SH SEE ALSO\nEach command has its own page, such as\n.BR " file "\\-COMMAND (" section ")."
            else if (split(page, words, " ") > 1) print ".SH SEE ALSO\n.BR " words[1] " (" section ")"
            if (page !~ / /) print ".PP\n.BR cluster\\-manual (7)\nlists the pages about services, networks, backups and the rest."
        }'
}

# write_pages SOURCE DIRECTORY VERSION: the pages of docs/ as cluster-manual(7), their index, cluster-install(7), cluster-guide-deploy(7)
# and so on. All commands, and the options of clusterd, have pages of sections 1 and 8.
write_pages() {
    local file path name
    for file in "$1"/*.md "$1"/*/*.md; do
        path=${file#"$1"/}
        name=${path%.md}
        name=${name%/README}
        name=${name//\//-}
        case $name in commands | clusterd) continue ;; README) name=manual ;; esac
        markdown_to_manual "cluster-$name" "$3" "$(dirname "$path")" <"$file" | gzip -9n >"$2/cluster-$name.7.gz"
    done
}

# markdown_to_manual PAGE VERSION FOLDER: what docs/ has of Markdown on stdin, roff on stdout.
# The first column of a table becomes what a list explains.
markdown_to_manual() {
    sed 's/\\\([|<>*_]\)/\1/g; s/\\/\\e/g' | awk -v page="$1" -v version="$2" -v folder="$3" '
        # The manual page that a link leads to; nothing for a place in the same page.
        function target(link, name, place) {
            if (link ~ /:\/\//) return " <" link ">"
            place = link ~ /#/ ? substr(link, index(link, "#") + 1) : ""
            name = link
            sub(/\.md.*/, "", name)
            if (link ~ /^#/) return ""
            if (!sub(/^\.\.\//, "", name) && folder != ".") name = folder "/" name
            sub(/\/README$/, "", name)
            gsub(/\//, "-", name)
            if (name == "commands") return " (" (place ~ /^cluster/ ? place : "cluster") "(1))"
            if (name == "clusterd") return " (clusterd(8))"
            return " (cluster-" (name == "README" ? "manual" : name) "(7))"
        }
        function text(line, before, link, label) {
            while (match(line, /\[[^]]*\]\([^)]*\)/)) {
                before = substr(line, 1, RSTART - 1)
                link = substr(line, RSTART, RLENGTH)
                line = substr(line, RSTART + RLENGTH)
                label = substr(link, 2, index(link, "](") - 2)
                sub(/^[^]]*\]\(/, "", link)
                line = before label target(substr(link, 1, length(link) - 1)) line
            }
            gsub(/-/, "\\-", line)
            while (match(line, /`[^`]*`/)) line = bold(line, 1)
            while (match(line, /\*\*[^*]*\*\*/)) line = bold(line, 2)
            return line ~ /^[.\047]/ ? "\\&" line : line
        }
        function bold(line, marks) {
            return substr(line, 1, RSTART - 1) "\\fB" substr(line, RSTART + marks, RLENGTH - 2 * marks) "\\fP" substr(line, RSTART + RLENGTH)
        }
        BEGIN { printf ".TH \"%s\" 7 \"\" \"cluster %s\" \"Cluster\"\n", toupper(page), version }
        /^ *```/ { print (code = !code) ? ".PP\n.RS 4\n.nf" : ".fi\n.RE"; next }
        code { gsub(/-/, "\\-"); print /^[.\047]/ ? "\\&" $0 : $0; next }
        /^!\[/ { next }
        /^# / { gsub(/-/, "\\-", page); print ".SH NAME\n" page " \\- " text(substr($0, 3)) "\n.SH DESCRIPTION"; next }
        /^## / { print ".SH " text(toupper(substr($0, 4))); next }
        /^### / { print ".SS " text(substr($0, 5)); next }
        /^\|/ {
            count = split(substr($0, 2), cells, / *\| */)
            # The first line is the heading, the second a rule. Of more than two columns each is named.
            if (!rows++) { split(substr($0, 2), headings, / *\| */); next }
            if (rows == 2) next
            line = ""
            for (i = 2; i < count; i++)
                if (cells[i] != "") line = line (line == "" ? "" : "; ") (count > 3 && headings[i] != "" ? headings[i] ": " : "") cells[i]
            sub(/^ +/, "", cells[1])
            print ".TP\n" text(cells[1]) "\n" text(line)
            next
        }
        { rows = 0 }
        /^- / { print ".IP \\(bu 2\n" text(substr($0, 3)); next }
        /^[0-9]+\. / { print ".IP " $1 " 4\n" text(substr($0, length($1) + 2)); next }
        /^ *$/ { print ".PP"; next }
        { sub(/^ +/, ""); print text($0) }'
}
