services:
	web:
	  image: nginx
# refuses 2: invalid YAML: a tab cannot indent a line, only spaces can
