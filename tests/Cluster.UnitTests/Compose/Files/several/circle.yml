include: circle.yml
services: {web: {image: nginx}}
# refuses 1: include: /srv/several/circle.yml refers back to itself
