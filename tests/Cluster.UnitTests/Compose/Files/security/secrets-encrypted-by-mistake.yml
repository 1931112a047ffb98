# The plaintext of an encrypted secret goes nowhere but into containers.
services:
  app:
    build: {context: ., secrets: [password]}
    secrets:
      - {source: password, x-cluster-env: DB_PASSWORD, mode: 0400}
secrets:
  password: {content: ciphertext, x-cluster-encrypted: true}
  forgotten: {content: "-----BEGIN AGE ENCRYPTED FILE-----"}
configs:
  readable: {content: ciphertext, x-cluster-encrypted: true}
# warns 9: secrets.forgotten: this is an age file, which containers get as it is: set x-cluster-encrypted: true to have it decrypted
# refuses 4: services.app.build.secrets[0]: the cluster never reveals the encrypted secret password, so a build cannot use it
# refuses 6: services.app.secrets[0].mode: mode is for files, not for x-cluster-env: list the secret twice to get a file too
# refuses 11: configs.readable: config app_readable cannot be encrypted, because everyone can read a config: make it a secret
