services:
  homeassistant:
    container_name: homeassistant
    image: "ghcr.io/home-assistant/home-assistant:stable"
    volumes:
      - ~/hass:/config
      - /etc/localtime:/etc/localtime:ro
      - /run/dbus:/run/dbus:ro
    restart: unless-stopped
    privileged: true
    network_mode: host
  mosquitto:
    image: eclipse-mosquitto:2
    ports: [1883:1883]
  zigbee:
    image: koenkk/zigbee2mqtt
    devices: ["/dev/ttyUSB0:/dev/ttyACM0"]
    group_add: [dialout]
    environment: {TZ: Europe/Berlin}
# gives app_homeassistant: image ghcr.io/home-assistant/home-assistant:stable; mounts bind:/home/me/hass:/config(createsSource)
#    bind:/etc/localtime:/etc/localtime(readOnly, createsSource) bind:/run/dbus:/run/dbus(readOnly, createsSource); privileges.hasAll; network host;
#    networks none
# gives app_mosquitto: image eclipse-mosquitto:2; ports *:1883->1883/tcp
# gives app_zigbee: image koenkk/zigbee2mqtt; env TZ=Europe/Berlin; groups dialout; privileges.devices /dev/ttyUSB0:/dev/ttyACM0
# warns 3: services.homeassistant.container_name: it becomes a network alias; containers keep their task names
# warns 6: services.homeassistant.volumes[0]: /home/me/hass is a separate path on each node, created if missing: its local content is not copied
