# What an included file has beside its services is not lost either.
include: [shared/mistakes.yml]
services: {web: {image: nginx}}
# refuses /srv/several/shared/mistakes.yml:4: service: unknown key 'service': did you mean services?; you can use configs, name, networks, ...
