version: "3.8"
services:
  web:
    image: nginx
    networks: [front]
    volumes: ["data:/data"]
    secrets: [token]
    configs: [site]
# refuses 5: services.web.networks[0]: network 'front' is not declared under 'networks' at the top of the file: Declared: default
# refuses 6: services.web.volumes[0]: volume 'data' is not declared under 'volumes' at the top of the file: 'volumes' is empty
# refuses 7: services.web.secrets[0]: secret 'token' is not declared under 'secrets' at the top of the file: 'secrets' is empty
# refuses 8: services.web.configs[0]: config 'site' is not declared under 'configs' at the top of the file: 'configs' is empty
