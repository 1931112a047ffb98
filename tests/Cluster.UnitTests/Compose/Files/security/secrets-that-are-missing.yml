services:
  app: {image: example/app, secrets: [a, b, {source: c, mode: 440}, d]}
secrets:
  a: {file: ./nowhere.txt}
  b: {environment: NOWHERE}
  c: {external: true, file: secret.txt}
# refuses 2: services.app.secrets[2].mode: '440' is not a file mode: write it in octal digits with a leading zero, such as 0440
# refuses 2: services.app.secrets[3]: secret 'd' is not declared under 'secrets' at the top of the file: did you mean a? Declared: a, b, c
# refuses 4: secrets.a.file: no such file /srv/security/nowhere.txt
# refuses 5: secrets.b.environment: the variable NOWHERE is not set
# refuses 6: secrets.c.file: unknown key 'file'; you can use external, name
