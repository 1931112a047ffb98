include: [{path: ../web/one-line.yml, nobody: 1}]
services:
  app: {image: example/app, extends: {service: base, nobody: 1}}
  base: {image: example/base}
# refuses 1: include[0].nobody: unknown key 'nobody'; you can use env_file, path, project_directory
# refuses 3: services.app.extends.nobody: unknown key 'nobody'; you can use file, service
