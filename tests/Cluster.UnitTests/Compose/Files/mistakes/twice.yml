services:
  web:
    image: nginx
    environment: {A: 1}
    environment: {B: 1}
# refuses 5: the key 'environment' is given twice, first in line 4
