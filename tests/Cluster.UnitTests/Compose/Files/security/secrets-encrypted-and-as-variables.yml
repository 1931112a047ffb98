# A password that is committed encrypted, for a program that reads it from its environment.
services:
  app:
    image: example/app
    secrets:
      - {source: password, x-cluster-env: DB_PASSWORD}
      - password
secrets:
  password:
    content: ciphertext
    x-cluster-encrypted: true
# gives app_app: image example/app; secrets app_password:env://DB_PASSWORD app_password:password
# gives secret app_password: content ciphertext; isEncrypted
