services:
  vaultwarden:
    image: vaultwarden/server:latest
    restart: always
    environment:
      DOMAIN: "https://vault.example.org"
      # A hash has dollar signs, which one has to write twice.
      ADMIN_TOKEN: $$argon2id$$v=19$$m=65540,t=3,p=4$$c2FsdA$$aGFzaA
    volumes: [./vw-data:/data]
# gives app_vaultwarden: image vaultwarden/server:latest; env ADMIN_TOKEN=$argon2id$v=19$m=65540,t=3,p=4$c2FsdA$aGFzaA
#    DOMAIN=https://vault.example.org; mounts bind:/srv/tools/vw-data:/data(createsSource)
# warns 9: services.vaultwarden.volumes[0]: /srv/tools/vw-data is a separate path on each node, created if missing: its local content is not copied
