services:
  web:
    image: nginx
   ports:
      - "80:80"
# refuses 4: invalid YAML: While parsing a block mapping, did not find expected key.
