services:
  registry:
    image: registry:2
    ports: [5000:5000]
    environment:
      REGISTRY_AUTH: htpasswd
      REGISTRY_AUTH_HTPASSWD_REALM: Registry
      REGISTRY_AUTH_HTPASSWD_PATH: /auth/registry.password
      REGISTRY_STORAGE_DELETE_ENABLED: 'true'
    volumes:
      - type: volume
        source: registry
        target: /var/lib/registry
    secrets:
      - {source: password, target: /auth/registry.password}
volumes:
  registry:
    driver_opts:
      type: nfs
      o: addr=10.0.0.9,nolock,soft,rw
      device: :/export/registry
secrets:
  password: {external: true, name: registry-password-v2}
# gives app_registry: image registry:2; env REGISTRY_AUTH=htpasswd REGISTRY_AUTH_HTPASSWD_PATH=/auth/registry.password
#    REGISTRY_AUTH_HTPASSWD_REALM=Registry REGISTRY_STORAGE_DELETE_ENABLED=true; mounts volume:app_registry:/var/lib/registry(storage.fileSystem nfs,
#    storage.device :/export/registry, storage.options addr=10.0.0.9,nolock,soft,rw); secrets registry-password-v2:/auth/registry.password; ports
#    *:5000->5000/tcp
