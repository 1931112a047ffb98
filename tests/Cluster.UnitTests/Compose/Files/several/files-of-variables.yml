services:
  web:
    image: example/web
    env_file:
      - path: common.env
      - path: ./secret.env
        format: raw
      - path: mine.env
        required: false
    environment:
      - LEVEL=high
      - FROM_SHELL
      - NOT_THERE
    label_file: common.labels
    labels: [tier=web]
# shell FROM_SHELL=yes
# gives app_web: image example/web; env FROM_SHELL=yes 'GREETING=Hello, world\n' LEVEL=high PATHS=/a:/b PRICE= 'QUOTED=as it $is' 'TOKEN="x$y" # z';
#    labels 'owner=team a' tier=web
# warns /srv/several/common.env:7: the variable amount is not set: using an empty string
