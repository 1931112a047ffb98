services:
  line: {image: busybox, command: "sh -c 'echo \"$$HOME\" && sleep 1'"}
  list: {image: busybox, command: [sh, -c, "echo $$HOME"]}
  no-entrypoint: {image: busybox, entrypoint: [], command: [sleep, "1"]}
  empty-entrypoint: {image: busybox, entrypoint: "", command: sleep 1}
  empty-word: {image: busybox, entrypoint: [""], command: [sleep, "1"]}
  own-entrypoint: {image: busybox, entrypoint: [tini, --], command: []}
  images-own: {image: busybox, entrypoint: null, command: }
  block:
    image: busybox
    command: |
      sh
      -c
      "exit 0"
# gives app_block: image busybox; args sh -c 'exit 0'
# gives app_empty-entrypoint: image busybox; command sleep 1; isEntrypointCleared
# gives app_empty-word: image busybox; command sleep 1; isEntrypointCleared
# gives app_images-own: image busybox
# gives app_line: image busybox; args sh -c 'echo "$HOME" && sleep 1'
# gives app_list: image busybox; args sh -c 'echo $HOME'
# gives app_no-entrypoint: image busybox; command sleep 1; isEntrypointCleared
# gives app_own-entrypoint: image busybox; command tini --
