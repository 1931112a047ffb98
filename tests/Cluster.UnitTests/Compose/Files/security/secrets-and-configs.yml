services:
  app:
    image: example/app
    secrets:
      - from_file
      - source: from_environment
        target: token
        uid: "103"
        gid: "103"
        mode: 0440
      - {source: from_outside}
    configs:
      - from_text
      - source: template
        target: /app.conf
secrets:
  from_file: {file: ./secret.txt, labels: {of: app}}
  from_environment: {environment: TOKEN}
  from_outside: {external: true, name: "${STAGE}-token"}
configs:
  from_text: {content: "debug=${DEBUG:-false}\n"}
  template:
    template_driver: golang
    content: "node={{.Node.Hostname}}"
# shell TOKEN=hush STAGE=test
# gives app_app: image example/app; secrets app_from_file:from_file test-token:from_outside app_from_environment:token(uid 103, gid 103, mode 440)
#    app_template:/app.conf app_from_text:from_text
# gives secret app_from_environment: content hush
# gives secret app_from_file: labels of=app; content 'no line end'
# gives config app_from_text: content 'debug=false\n'
# gives config app_template: content node={{.Node.Hostname}}; isTemplate
