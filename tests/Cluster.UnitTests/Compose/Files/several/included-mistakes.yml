# What an included file has beside its services is not lost either.
include: [shared/mistakes.yml]
services: {web: {image: nginx}}
# refuses /srv/several/shared/mistakes.yml:4: service: the key 'service' is not known here: do you mean services?; you can use configs, name,
#    networks, ...
