"""writer.py ADDRESS…: writes rows to every shop that accepts them, and prints the id, address and time of each that is acknowledged."""

import itertools
import sys
import time
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException

for address in itertools.cycle(sys.argv[1:]):
    row = time.monotonic_ns()
    with suppress(OSError, HTTPException), closing(HTTPConnection(address, 8080, timeout=1)) as connection:
        connection.request("POST", f"/{row}")
        if connection.getresponse().read() == f"{row}\n".encode():
            print(row, address, f"{time.monotonic():.3f}", flush=True)
    time.sleep(0.05)
