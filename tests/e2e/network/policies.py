"""Test equipment: the embedded cluster's network knows no NetworkPolicy. As root, with kubectl on the PATH.

enforce FILE   has every node enforce the ingress rules for TCP and UDP, until it is ended; creates FILE once they are in force
probe          tries every port of every part of the shop from every other, and compares the result with allowed.txt
"""

import json
import os
import queue
import re
import select
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

TABLE = "inet policies"
WATCHED = ["/api/v1/pods", "/api/v1/namespaces", "/apis/networking.k8s.io/v1/networkpolicies"]
NAME = "app.kubernetes.io/name"
# Besides those that pods name: the free space, Envoy's admin interface and its agent, Alertmanager's cluster, RabbitMQ's tools.
MORE_PORTS = {7071, 9901, 9902, 9094, 35682}
# A dropped packet is told from a slow machine by this. Nothing is sent again within the first second.
PROBE_SECONDS = 4


def nft(*arguments, script=None):
    """What each node answers. One that is switched off meanwhile has no rules to keep."""
    commands = (["nsenter", f"--net={node}", "nft", *arguments] for node in Path("/run/netns").glob("shop-node*"))
    return [subprocess.run(one, input=script, text=True, stdout=subprocess.PIPE, check=True).stdout for one in commands]


def selects(selector, thing):
    labels = thing["metadata"].get("labels", {})
    holds = {
        "In": lambda term: labels.get(term["key"]) in term["values"],
        "NotIn": lambda term: labels.get(term["key"]) not in term["values"],
        "Exists": lambda term: term["key"] in labels,
        "DoesNotExist": lambda term: term["key"] not in labels,
    }
    terms = selector.get("matchExpressions", [])
    return selector.get("matchLabels", {}).items() <= labels.items() and all(holds[t["operator"]](t) for t in terms)


def address(pod):
    is_over = pod["status"].get("phase") in ("Succeeded", "Failed")
    return None if is_over or pod["spec"].get("hostNetwork") else pod["status"].get("podIP")


def port_range(port):
    numbers = f"{port['port']}-{port['endPort']}" if "endPort" in port else port["port"]
    return f"{port.get('protocol', 'TCP').lower()} dport {numbers}"


def rules(pods, namespaces, policies):
    def addresses(peer, own):
        if "ipBlock" in peer:
            return [peer["ipBlock"]["cidr"]]
        where = [own]
        if "namespaceSelector" in peer:
            where = [one["metadata"]["name"] for one in namespaces if selects(peer["namespaceSelector"], one)]
        chosen = (pod for pod in pods if pod["metadata"]["namespace"] in where and address(pod))
        return [address(pod) for pod in chosen if selects(peer.get("podSelector", {}), pod)]

    def among(field, values):
        return f"{field} {{ {', '.join(sorted(set(map(str, values))))} }}"

    isolated = []
    for policy in policies:
        spec, own = policy["spec"], policy["metadata"]["namespace"]
        callees = addresses({"podSelector": spec["podSelector"]}, own) if "Ingress" in spec["policyTypes"] else []
        isolated += callees
        for rule in spec.get("ingress", []) if callees else []:
            callers = [one for peer in rule.get("from", []) for one in addresses(peer, own)]
            conditions = [among(f"{IP} daddr", callees)]
            conditions += [among(f"{IP} saddr", callers)] if rule.get("from") else []
            if callers or not rule.get("from"):
                for ports in map(port_range, rule["ports"]) if rule.get("ports") else [""]:
                    yield f"{' '.join(conditions)} {ports} accept"
    if isolated:
        # A pod may reach itself, also through a Service.
        yield among(f"{IP} saddr . {IP} daddr", [f"{one} . {one}" for one in isolated]) + " accept"
        yield among(f"{IP} daddr", isolated) + f" meta l4proto {{ tcp, udp }} add @denied {{ {IP} saddr . {IP} daddr . th dport }} drop"


def enforce(ready):
    events, known, applied = queue.Queue(), {path: {} for path in WATCHED}, None
    watches = [subprocess.Popen(["kubectl", "get", "--raw", f"{path}?watch=1&timeoutSeconds=86400"], stdout=subprocess.PIPE)
               for path in WATCHED]

    def follow(path, watch):
        for line in watch.stdout:
            events.put((path, json.loads(line)))
        events.put((path, {"type": "ERROR"}))

    for pair in zip(WATCHED, watches):
        threading.Thread(target=follow, args=pair, daemon=True).start()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    kind = "ipv6_addr" if IP == "ip6" else "ipv4_addr"
    # Connections that exist already are judged as well. This machine is let in, as a pod's own node is everywhere.
    head = [f"add table {TABLE}",
            f"add set {TABLE} denied {{ type {kind} . {kind} . inet_service; flags dynamic; size 65535; }}",
            f"add chain {TABLE} forward {{ type filter hook forward priority -5; }}",
            f"flush chain {TABLE} forward"]
    always = ["ct direction reply accept", "ct state invalid accept", f"{IP} saddr {HOST} accept"]
    try:
        while True:
            try:
                # At first, until all that exists has been told.
                path, event = events.get(timeout=0.05 if applied else 1)
            except queue.Empty:
                if not applied and not all(known[path] for path in WATCHED[:2]):
                    continue
                lines = always + list(rules(*(list(known[path].values()) for path in WATCHED)))
                if lines != applied:
                    nft("-f", "-", script="\n".join(head + [f"add rule {TABLE} forward {line}" for line in lines]))
                    applied = lines
                    Path(ready).touch()
                path, event = events.get()
            if event["type"] == "ERROR":
                sys.exit(f"the watch of {path} has ended: no policy is enforced any more")
            known[path][event["object"]["metadata"]["uid"]] = event["object"]
            if event["type"] == "DELETED":
                del known[path][event["object"]["metadata"]["uid"]]
    finally:
        for watch in watches:
            watch.kill()
        nft("-f", "-", script=f"add table {TABLE}\ndelete table {TABLE}")


def connect(targets):
    """Those at which a connection is accepted or refused: either way the packet has arrived."""
    waiting, poll, arrived = {}, select.poll(), []
    for target in targets:
        client = socket.socket(socket.AF_INET6 if IP == "ip6" else socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        client.connect_ex(tuple(target))
        waiting[client.fileno()] = (client, target)
        poll.register(client, select.POLLOUT)
    deadline = time.monotonic() + PROBE_SECONDS
    while True:
        is_last = time.monotonic() > deadline
        for number, _ in poll.poll(100):
            poll.unregister(number)
            client, target = waiting.pop(number)
            client.close()
            arrived.append(target)
        if is_last:
            return arrived


def parts():
    """The pods of the shop by their name, those of the operator and of drills, and a stranger's."""
    found = {}
    for pod in json.loads(subprocess.check_output(["kubectl", "get", "pods", "-A", "-o", "json"]))["items"]:
        meta = pod["metadata"]
        labels = meta.get("labels", {})
        is_ours = (meta["namespace"], labels.get("app.kubernetes.io/instance")) == (os.environ["NAMESPACE"], os.environ["SHOP"])
        other = {"shop-system": "operator", "kube-system": "stranger"}.get(meta["namespace"])
        other = "drills" if labels.get(NAME) == "shop-drill" else other
        if (is_ours or other) and address(pod) and "deletionTimestamp" not in meta:
            found.setdefault(other or labels[NAME], []).append(pod)
    return found


def network_namespace(pod):
    """That of its sandbox, which lives as long as the pod. Any other process may be a probe that is about to end."""
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if (process / "comm").read_text() == "pause\n" and f"/pod{pod['metadata']['uid']}/" in (process / "cgroup").read_text():
                return process / "ns/net"
        except OSError:
            pass
    sys.exit(f"{pod['metadata']['name']} does not run on this machine")


def port_names(pod):
    ports = (port for container in pod["spec"]["containers"] for port in container.get("ports", []))
    return {port["containerPort"]: port["name"] for port in ports}


def refused(pods):
    """What the parts have tried by themselves."""
    names = {address(pod): name for name, all_of_it in pods.items() for pod in all_of_it}
    for listed in nft("-j", "list", "set", *TABLE.split(), "denied"):
        for element in json.loads(listed)["nftables"][-1]["set"].get("elem", []):
            caller, callee, port = element["concat"]
            yield f"{names.get(caller, caller)} wanted port {port} of {names.get(callee, callee)} and was refused"


def probe():
    pods = parts()
    wrong = set(refused(pods))
    lines = Path(__file__).with_name("allowed.txt").read_text().splitlines()
    allowed = [re.compile(" ".join(f"(?:{word})" for word in line.split())) for line in lines if line and line[0] != "#"]
    callees = {name: of[-1] for name, of in pods.items() if name not in ("operator", "drills", "stranger")}
    ports = MORE_PORTS.union(*map(port_names, callees.values()))
    targets = json.dumps([[address(pod), port] for pod in callees.values() for port in ports])
    enter = lambda pod: ["prlimit", "--nofile=4096", "nsenter", f"--net={network_namespace(pod)}", sys.executable, "-B", __file__]
    callers = {name: subprocess.Popen([*enter(of[0]), "connect", targets], stdout=subprocess.PIPE) for name, of in pods.items()}
    tried = opened = 0
    for caller, process in callers.items():
        arrived = set(map(tuple, json.load(process.stdout)))
        for callee, pod in callees.items():
            for port in ports if pod is not pods[caller][0] else []:
                attempt = f"{caller} {callee} {port_names(pod).get(port, port)}"
                is_open = (address(pod), port) in arrived
                tried, opened = tried + 1, opened + is_open
                if is_open != any(line.fullmatch(attempt) for line in allowed):
                    wrong.add(f"{attempt} is {'open' if is_open else 'closed'}")
    if wrong:
        sys.exit("\n".join([f"{len(wrong)} connections are not as in allowed.txt:", *sorted(wrong)[:40]]))
    print(f"{opened} of {tried} connections between {len(pods)} parts are open, as declared")


HOST = os.environ.get("HOST_ADDRESS", "198.18.0.1")
IP = "ip6" if ":" in HOST else "ip"

match sys.argv[1:] if __name__ == "__main__" else None:
    case None:
        pass
    case ["enforce", ready]:
        enforce(ready)
    case ["probe"]:
        probe()
    case ["connect", targets]:
        print(json.dumps(connect(json.loads(targets))))
    case _:
        sys.exit(__doc__)
