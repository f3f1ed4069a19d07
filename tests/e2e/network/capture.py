"""Listens at every pod of the shop while customers buy. Between pods nothing may be readable but telemetry, and that holds
no password, token or mail address. Needs root; NAMESPACE and SHOP name the shop."""

import base64
import collections
import ctypes
import json
import os
import re
import select
import socket
import struct
import subprocess
import sys
import time

from policies import network_namespace, parts, port_names

# By the names of the ports. Each has to be heard.
ENCRYPTED = {"postgres", "pgbouncer", "patroni", "redis", "bus", "amqp", "cluster", "https"}
TELEMETRY = {"admin", "metrics", "otlp-http", "epmd"}
# Customers who come to the gateway in clear text: with them the search proves that it finds something.
CUSTOMERS = "http"
PRIVATE = rb"Bearer [\w-]{20}|[\w-]{8}@example\."
# By chance once in 10^10 bytes.
READABLE = re.compile(rb"[ -~]{24}")
# Its first message names the server, and so does the second try after a ChangeCipherSpec (RFC 8446, D.4).
HANDSHAKE = (b"\x16\x03", b"\x14\x03\x03\x00\x01\x01\x16\x03")
SECONDS, AT_MOST = 8, 90
EVERY_PROTOCOL, IPV4, IPV6, TCP = 3, 0x0800, 0x86DD, 6


def listen(pod):
    """A socket stays in the network namespace in which it was made."""
    with open(network_namespace(pod)) as namespace:
        if ctypes.CDLL(None).setns(namespace.fileno(), 0):
            sys.exit("cannot enter the network of a pod")
    tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(EVERY_PROTOCOL))
    tap.bind(("eth0", EVERY_PROTOCOL))
    return tap


def segment(tap):
    """Ports and payload of the next packet; none unless it is TCP."""
    packet, (_, protocol, *_) = tap.recvfrom(1 << 17)
    if protocol == IPV4 and packet[9] == TCP:
        tcp = packet[(packet[0] & 15) * 4:]
    elif protocol == IPV6 and packet[6] == TCP:
        tcp = packet[40:]
    else:
        return (), b""
    return struct.unpack("!HH", tcp[:4]), tcp[(tcp[12] >> 4) * 4:]


def passwords():
    secret = ["kubectl", "-n", os.environ["NAMESPACE"], "get", "secret", os.environ["SHOP"] + "-secrets", "-o", "json"]
    return [re.escape(base64.b64decode(value)) for value in json.loads(subprocess.check_output(secret))["data"].values()]


def capture():
    private = re.compile(b"|".join([PRIVATE, *passwords()]))
    pods = [(name, pod) for name, all_of_it in parts().items() if name not in ("operator", "stranger") for pod in all_of_it]
    # Each connection between two pods is heard where it ends.
    taps = {listen(pod): (name, port_names(pod)) for name, pod in pods}
    heard, wrong, began = collections.Counter(), set(), time.monotonic()
    while (elapsed := time.monotonic() - began) < SECONDS or elapsed < AT_MOST and not ENCRYPTED | {"found"} <= set(heard):
        for tap in select.select(list(taps), [], [], 1)[0]:
            (part, names), (ports, payload) = taps[tap], segment(tap)
            port = next((names[port] for port in ports if port in names), None)
            if not port or not payload:
                continue
            heard[port] += 1
            if (part, port) == ("gateway", CUSTOMERS):
                heard.update(["found"] if private.search(payload) else [])
            elif private.search(payload):
                wrong.add(f"a password, token or mail address at port {port} of {part}")
            elif port not in TELEMETRY and not payload.startswith(HANDSHAKE) and READABLE.search(payload):
                wrong.add(f"clear text at port {port} of {part}: {READABLE.search(payload)[0].decode()}")
    wrong |= {f"nothing was heard at a port {port}" for port in ENCRYPTED - set(heard)}
    wrong |= set() if heard["found"] else {"not even the tokens of customers in clear text were found"}
    if wrong:
        sys.exit("\n".join(sorted(wrong)))
    print(f"nothing readable in {sum(heard[port] for port in ENCRYPTED)} packets")


capture()
