web:
  image: example/web
  links:
    - db
db:
  image: postgres
# refuses 1: services: there are no services
# refuses 1: web: unknown key 'web'; you can use configs, name, networks, ...
# refuses 5: db: unknown key 'db'; you can use configs, name, networks, ...
