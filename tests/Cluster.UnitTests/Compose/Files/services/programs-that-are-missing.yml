services:
  a: {image: busybox, command: []}
  b: {image: busybox, entrypoint: ""}
  c: {image: busybox, entrypoint: [""]}
# warns 2: services.a.command: this has no effect: as with Docker, the image's command runs unless entrypoint names a program
# refuses 3: services.b.entrypoint: an empty entrypoint clears the image's: name a program here, or under command
# refuses 4: services.c.entrypoint: an empty entrypoint clears the image's: name a program here, or under command
