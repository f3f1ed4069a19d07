"""Puts a member of a Patroni cluster in order, then becomes Patroni (the arguments after the cluster's name). Runs
once it holds the volume. Without those arguments it only records that this member has become the primary, with
`--grace-period` it only prints that of its deleted pod, with `--password` it gives Patroni's file the present one, and
with `--missing-wal` it prints what a rewound database lacks."""

import contextlib
import http.server
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount/"
DATA = "/data/postgres"
# What was found incomplete, until the cluster has a whole database.
INCOMPLETE = "/data/postgres.incomplete"
# There from before a database is created or cloned in an empty volume until it has started (Patroni's `on_start`).
UNFINISHED = "/data/.unfinished"
# `kubectl shop fence`. In the volume, so that it outlasts the pod.
FENCED = "/data/.fenced"
# The Secrets of `spec.restoreFrom`.
RESTORE = "/etc/restore"
# Patroni's file as this pod runs with it.
OWN_FILE = "/tmp/patroni.yml"
# What Patroni runs as pg_rewind.
REWIND = "/tmp/pg_rewind"
# Seconds that other members get to be there, or to create the first database of a cluster.
OTHERS = 60
# Beside Patroni's own record, which names nobody while commits wait for no standby.
LAST_PRIMARY = "shop-operator.io/last-primary"


def read(name):
    with open(ACCOUNT + name) as file:
        return file.read()


def in_url(address):
    return f"[{address}]" if ":" in address else address


def api(path, patch=None, method="PATCH"):
    """An object of this namespace; None when it is not there or was changed meanwhile. Asked again for half a minute:
    whoever starts after a power cut may be earlier than the network."""
    host, port = in_url(os.environ["KUBERNETES_SERVICE_HOST"]), os.environ["KUBERNETES_SERVICE_PORT"]
    url = f"https://{host}:{port}/api/v1/namespaces/{read('namespace')}/{path}"
    trusted = ssl.create_default_context(cafile=ACCOUNT + "ca.crt")
    # As every other client of a cluster: its authority need not say what its key is for.
    trusted.verify_flags &= ~ssl.VERIFY_X509_STRICT
    for left in range(30, -1, -1):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": "Bearer " + read("token"), "Content-Type": kind}
        body = patch and json.dumps(patch).encode()
        request = urllib.request.Request(url, body, headers, method=method if patch else "GET")
        try:
            with urllib.request.urlopen(request, timeout=10, context=trusted) as answer:
                return json.load(answer)
        except OSError as error:
            if isinstance(error, urllib.error.HTTPError) and error.code in (404, 409):
                return None
            if not left:
                sys.exit(f"{request.method} {url}: {error}")
            time.sleep(1)


def annotations(thing):
    return (thing or {}).get("metadata", {}).get("annotations") or {}


def forget_old_address():
    """After a restart of its node the pod has another address, and somebody else may have the one it told. Patroni
    would find a member of its own name answering there, and refuse to start for as long as it does."""
    pod = "pods/" + os.environ["PATRONI_NAME"]
    told = annotations(api(pod)).get("status", "")
    if told and f"//{in_url(os.environ['POD_IP'])}:" not in told:
        api(pod, {"metadata": {"annotations": {"status": None}}})


def entries():
    """What is in the data folder. One that cannot be read is an error, not an empty one."""
    try:
        return os.listdir(DATA)
    except FileNotFoundError:
        return []


def has_control_file():
    """An interrupted initdb or pg_basebackup may leave none, and a power cut one without content."""
    try:
        with open(DATA + "/global/pg_control", "rb") as file:
            return any(file.read())
    except FileNotFoundError:
        return False


def control():
    """What the server's control file says. When it cannot be read, nothing is known of the database: an error."""
    told = subprocess.run(["pg_controldata", DATA], capture_output=True, text=True)
    # Of a wrong checksum it only warns.
    if told.returncode or told.stderr:
        raise OSError(f"pg_controldata ended with {told.returncode}: {' '.join(told.stderr.split())}")
    lines = (line.partition(":") for line in told.stdout.splitlines())
    return {name: value.strip() for name, _, value in lines}


def segment(position):
    """Of 16 MiB, counted from the beginning of the WAL."""
    high, low = position.split("/")
    return int(high, 16) << 8 | int(low, 16) >> 24


def missing_wal():
    """The first file that a rewound database has to replay and neither it nor the primary has, whose WAL pg_rewind has
    copied. It takes the files of its own away if the primary lacks them, and says nothing."""
    if "backup_label" not in entries():
        return None
    with open(DATA + "/backup_label") as label:
        begin = next(line.split()[3] for line in label if line.startswith("START WAL LOCATION:"))
    newest, files = int(control()["Min recovery ending loc's timeline"]), os.listdir(DATA + "/pg_wal")
    if newest == 1:
        ends = []
    else:
        with open(f"{DATA}/pg_wal/{newest:08X}.history") as history:
            ends = [line.split()[:2] for line in history if line.strip() and not line.startswith("#")]
    # From the first file of its timeline on, the primary has them all.
    first = min(name for name in files if len(name) == 24 and name.startswith(f"{newest:08X}"))
    for number in range(segment(begin), int(first[8:16], 16) << 8 | int(first[16:], 16)):
        timeline = next((int(timeline) for timeline, end in ends if number < segment(end)), newest)
        name = f"{timeline:08X}{number >> 8:08X}{number & 255:08X}"
        if name not in files:
            return name
    return None


def with_checked_rewind(config):
    """Without that file the server would be starting for ever. After a rewind that fails, Patroni clones the primary. When
    the check itself fails, nothing is known."""
    with open(REWIND, "w") as script:
        script.write(f"""#!/bin/sh
pg_rewind "$@" || exit
[ "$1" != --help ] && missing=$('{sys.executable}' '{sys.argv[0]}' --missing-wal) && [ "$missing" ] || exit 0
echo "the primary no longer has the WAL file $missing" >&2
exit 1
""")
    os.chmod(REWIND, 0o755)
    config["postgresql"]["bin_name"] = {"pg_rewind": REWIND}
    return config


def is_partial_copy(files):
    """pg_basebackup copies the control file last, and renames its manifest when all is on disk. Postgres renames the
    label when it starts for the first time."""
    return "backup_label" in files and ("backup_manifest.tmp" in files or not has_control_file())


def is_partial_bootstrap(files, identity):
    """Less than three segments of the first timeline were written, and it is no copy and not the cluster's database."""
    if not has_control_file():
        return True
    if "backup_label" in files or "standby.signal" in files:
        return False
    told = control()
    if told["Database system identifier"] == identity or "recovery" in told["Database cluster state"]:
        return False
    return segment(told["Latest checkpoint location"]) < 3 and told["Latest checkpoint's TimeLineID"] == "1"


def is_unstarted_copy(files):
    """A whole one still has the control file of the primary that it was taken from."""
    return "backup_label" in files and "recovery" not in control()["Database cluster state"]


def start_once_as_standby():
    """Patroni 4.0 takes such a copy for a crashed primary and recovers it alone (its issue 3576). That writes WAL on the
    primary's timeline, after which the copy never follows it, and Patroni sees nothing to rewind."""
    print("this copy was interrupted before its first start: starting it once as a standby", flush=True)
    open(DATA + "/standby.signal", "w").close()
    # The process that a former start names may be any other by now.
    if "postmaster.pid" in entries():
        os.remove(DATA + "/postmaster.pid")
    alone = f"-h '' -k {tempfile.mkdtemp()} -c hot_standby=off -c primary_conninfo= -c ssl=off -c shared_buffers=16MB"
    for command in ["start", "--options", alone], ["stop"]:
        if subprocess.run(["pg_ctl", *command, "--pgdata", DATA, "--timeout", "3600"]).returncode:
            raise OSError(f"pg_ctl cannot {command[0]} the copy")


def newest_elsewhere(config, files):
    """Who must have the newest data, when this member has them not. Patroni's record of that outlives a deleted shop as
    the volumes do: else whoever started first would lead, and the others would give up what only they have."""
    record, me = annotations(api(f"endpoints/{sys.argv[1]}-sync")), os.environ["PATRONI_NAME"]
    names = [record.get("leader"), *(record.get("sync_standby") or "").split(",")]
    names = [name for name in names if name]
    has_data = files or os.path.exists(UNFINISHED)
    if "config" in annotations(config):
        # Patroni itself goes by the record, but it would wait for ever for data that were in this volume alone.
        return names if names == [me] and not has_data else []
    names = names or [name for name in [record.get(LAST_PRIMARY)] if name]
    return [] if has_data and me in names else names


def record_primary():
    """Patroni finds its records by their labels."""
    labels = api(f"endpoints/{sys.argv[1]}")["metadata"]["labels"]
    name, me = sys.argv[1] + "-sync", os.environ["POD_NAME"]
    record = {"metadata": {"name": name, "labels": labels, "annotations": {LAST_PRIMARY: me}}}
    api("endpoints/" + name, record) or api("endpoints", record, "POST") or api("endpoints/" + name, record)


def grace_period():
    """Seconds; None unless this pod was deleted, as it is not when its node shuts down."""
    pod = api("pods/" + os.environ["POD_NAME"])
    return pod["metadata"].get("deletionGracePeriodSeconds") if pod else 0


def way_out(names, files):
    """Ends up in the shop's condition."""
    them, me, record = " and ".join(names), os.environ["PATRONI_NAME"], sys.argv[1] + "-sync"
    if names == [me]:
        return f"its volume is empty: data are lost. To start empty: kubectl delete endpoints {record}, and create the shop again"
    if files:
        choice = f"If they are lost: kubectl annotate --overwrite endpoints {record} leader={me}"
    else:
        choice = f"If no volume has data any more: kubectl delete endpoints {record}, and create the shop again"
    return f"the newest data are in {them}. {choice}"


def put_aside():
    """Renamed, so that a person can take it back. The first is kept: what comes after it began in an empty folder."""
    print("starting over: this database was interrupted during bootstrap", flush=True)
    if os.path.exists(INCOMPLETE):
        shutil.rmtree(DATA)
    else:
        os.rename(DATA, INCOMPLETE)


def in_order(config, waited):
    """One look at the volume and at who bootstraps the cluster; False to look again. Only an interrupted bootstrap is
    touched: Patroni would run a partial database, or wait for a person, for ever."""
    # Absent: nobody began. Empty: somebody did. Then the database's identity.
    identity = annotations(config).get("initialize")
    if identity and os.path.exists(INCOMPLETE):
        # The cluster has its database, and who clones that needs the room.
        shutil.rmtree(INCOMPLETE)
    unfinished, files = os.path.exists(UNFINISHED), entries()
    if not files:
        open(UNFINISHED, "w").close()
        if not unfinished or identity != "":
            return True
        # Another member may be at it.
        return waited >= OTHERS and release_bootstrap(config)
    copy = is_partial_copy(files)
    if not copy and not (unfinished and is_partial_bootstrap(files, identity)):
        if is_unstarted_copy(files):
            start_once_as_standby()
        return True
    if identity:
        put_aside()
        return in_order(config, waited)
    if copy or identity is None and not os.environ["PATRONI_NAME"].endswith("-0"):
        # A shop made again over its volumes: the database is, or may be, in another member's.
        return False
    # This member began, and its database has never served anybody.
    put_aside()
    return identity is None or release_bootstrap(config)


def release_bootstrap(config):
    """Patroni waits for the one that began, whoever it was."""
    metadata = {"resourceVersion": config["metadata"]["resourceVersion"], "annotations": {"initialize": None}}
    return api(f"endpoints/{sys.argv[1]}-config", {"metadata": metadata}) is not None


def with_own_buffers(path):
    """The file is that of all members, and may be newer than this pod and the memory it has."""
    with open(path) as file:
        config = json.load(file)
    if "SHARED_BUFFERS" in os.environ:
        config["postgresql"]["parameters"]["shared_buffers"] = os.environ["SHARED_BUFFERS"]
    return with_password(with_checked_rewind(config))


def with_password(config):
    """A pod of an earlier release has it in its environment."""
    if "PASSWORDS" in os.environ:
        with open(os.environ["PASSWORDS"] + "/postgres-patroni") as file:
            config["restapi"]["authentication"] = {"username": os.environ["REST_USER"], "password": file.read()}
    with open(OWN_FILE, "w") as file:
        json.dump(config, file)
    return OWN_FILE


class Probes(http.server.BaseHTTPRequestHandler):
    """Alive, and good for nothing else."""

    timeout = 10

    def do_GET(self):
        self.send_response(200 if self.path == "/liveness" else 503)
        self.end_headers()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def seeming_alive():
    http.server.ThreadingHTTPServer.address_family = socket.AF_INET6 if ":" in os.environ["POD_IP"] else socket.AF_INET
    with http.server.ThreadingHTTPServer(("", int(os.environ["REST_PORT"])), Probes) as server:
        if folder := os.environ.get("SHOP_TLS"):
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(folder + "/tls.crt", folder + "/tls.key")
            server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        server.handle_error = lambda *_: None
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield
        server.shutdown()


def wait_while_fenced():
    """The container runs, so that a person can look at the data, and nothing touches them."""

    def tell(value):
        api("pods/" + os.environ["PATRONI_NAME"], {"metadata": {"annotations": value}})

    is_fenced = os.path.exists(FENCED)
    if is_fenced:
        print("this member is fenced: it starts after kubectl shop fence --lift", flush=True)
        # Without its status it is no member for the others.
        tell({"shop-operator.io/fenced": "true", "status": None})
        with seeming_alive():
            while os.path.exists(FENCED):
                time.sleep(1)
    # Also after a restart between the lift and this.
    if is_fenced or "shop-operator.io/fenced" in annotations(api("pods/" + os.environ["PATRONI_NAME"])):
        tell({"shop-operator.io/fenced": None})


def wait_for_its_turn():
    began, waited = time.monotonic(), 0
    while True:
        config, files = api(f"endpoints/{sys.argv[1]}-config"), entries()
        others = newest_elsewhere(config, files)
        if others and (waited >= OTHERS or others == [os.environ["PATRONI_NAME"]]):
            sys.exit(way_out(others, files))
        if not others and in_order(config, waited):
            return
        if not waited:
            print("waiting for the member that has the database or creates it", flush=True)
        time.sleep(1)
        waited = time.monotonic() - began


def restore():
    """The first member does, and the others clone it. None of them may reach Patroni with an empty volume before that
    has a database, or it would create one."""
    with seeming_alive():
        while not annotations(api(f"endpoints/{sys.argv[1]}-config")).get("initialize"):
            if entries() or os.environ["PATRONI_NAME"].endswith("-0"):
                return subprocess.run(["shop-sentinel", "backup", "restore"]).returncode
            time.sleep(2)
    return 0


def may_create() -> bool:
    """Whether Patroni may find this volume empty. A shop-sentinel of an earlier release lacks the command and exits with 1."""
    if entries() or not shutil.which("shop-sentinel"):
        return True
    if annotations(api(f"endpoints/{sys.argv[1]}-config")).get("initialize"):
        return True
    with seeming_alive():
        return subprocess.run(["shop-sentinel", "backup", "guard"]).returncode in (0, 1)


if sys.argv[1:] == ["--grace-period"]:
    seconds = grace_period()
    sys.exit(1 if seconds is None else print(seconds))
if sys.argv[1:] == ["--missing-wal"]:
    sys.exit(print(missing_wal() or ""))
if sys.argv[1:] == ["--password"]:
    with open(OWN_FILE) as own:
        with_password(json.load(own))
    sys.exit()
if not sys.argv[2:]:
    sys.exit(record_primary())
# The first process of a container ignores a signal for which it has no handler.
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
wait_while_fenced()
forget_old_address()
try:
    wait_for_its_turn()
except OSError as error:
    sys.exit(f"the database is left as it is: {error}")
if restore() if os.path.exists(RESTORE) else not may_create():
    sys.exit(1)
os.execv(sys.argv[2], [sys.argv[2], with_own_buffers(sys.argv[3])])
