web:
  image: example/web
  links:
    - db
db:
  image: postgres
# refuses 1: web: the key 'web' is not known here; you can use configs, name, networks, ...
# refuses 1: services: there are no services
# refuses 5: db: the key 'db' is not known here; you can use configs, name, networks, ...
