#!/bin/sh
# Counts its calls in /data, for who knows the token.
if [ "$HTTP_AUTHORIZATION" != "Bearer $(cat /run/secrets/counter_token)" ]; then
    printf 'Status: 403 Forbidden\r\nContent-Type: text/plain\r\n\r\nthe token is missing or wrong\n'
    exit
fi
# One byte for each call: appending needs no lock.
echo >>/data/calls
printf 'Content-Type: text/plain\r\n\r\n%s\n' "$(wc -c </data/calls)"
