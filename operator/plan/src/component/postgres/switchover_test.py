"""When `switchover.sh` has the poolers hold their clients back, and let them go on. `cargo test` runs it."""

import http.server
import os
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "switchover.sh")
GETENT = "#!/bin/sh\nprintf '10.0.0.1 STREAM %s\\n10.0.0.1 DGRAM\\n10.0.0.2 STREAM\\n' \"$2\"\n"
# In production at the second look.
CONTROLDATA = """#!/bin/sh
if [ -e "$0.asked" ]; then touch "${0%pg_controldata}ready"; else touch "$0.asked"; fi
[ -e "${0%pg_controldata}ready" ] && state='in production' || state='in archive recovery'
echo "Database cluster state:               $state"
"""
# Writes down whom it told what. The second pooler cannot be reached at first, and has no sentinel.
PSQL = """#!/bin/sh
[ "$2" != --command ] || exec test ! -e "${0%psql}data/fenced"
while [ $# -gt 1 ]; do
  case $1 in --host) host=$2 ;; esac
  shift
done
while read -r command; do
  case "$command $host" in
    'SHOW DATABASES; 10.0.0.1') echo 'orders | 10.0.0.9'; continue ;;
    'SHOW DATABASES; 10.0.0.2')
      [ -e "$0.up" ] || { touch "$0.up"; exit 2; }
      echo 'orders | demo-orders-0.default.svc'; continue ;;
  esac
  [ "$command" = 'PAUSE;' ] || [ -e "${0%psql}ready" ] || command="too early: $command"
  echo "$command $host" >> "$0.log"
done
"""
PYTHON = '#!/bin/sh\necho "${1##*/} $2" >> "${0%python3}psql.log"\n'


class Member:
    """A member's volume and its Patroni, which answers with these."""

    def __init__(self, statuses, files=(".unfinished",)):
        self.folder, self.asked = tempfile.mkdtemp(), []
        os.makedirs(self.folder + "/data/postgres/pg_replslot")
        for name in files:
            open(f"{self.folder}/data/{name}", "w").close()
        for name, text in (("getent", GETENT), ("psql", PSQL), ("pg_controldata", CONTROLDATA), ("python3", PYTHON)):
            with open(f"{self.folder}/{name}", "w") as file:
                file.write(text)
            os.chmod(file.name, 0o755)
        member = self

        class Patroni(http.server.BaseHTTPRequestHandler):
            def answer(self):
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                # operator:secret
                if self.command != "GET" and self.headers["Authorization"] != "Basic b3BlcmF0b3I6c2VjcmV0":
                    return self.send_error(401)
                member.asked.append(f"{self.path} {body}".strip())
                self.send_response(statuses[min(len(member.asked), len(statuses)) - 1])
                self.end_headers()

            do_GET = do_POST = answer

            def log_message(self, *_):
                pass

        self.server = http.server.HTTPServer(("127.0.0.1", 0), Patroni)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def run(self, *arguments, shortened=()):
        """What the poolers were told."""
        with open(SCRIPT) as file:
            script = file.read().replace("/data/", self.folder + "/data/")
        for long, short in shortened:
            script = script.replace(long, short)
        port, path = str(self.port), self.folder + ":" + os.environ["PATH"]
        pooler = {"POOLERS": "poolers", "POOLER_PORT": "1", "POOLER_USER": "pooler", "POOLER_PASSWORD": "x"}
        environment = os.environ | pooler | {"PATH": path, "REST_PORT": port, "POD_NAME": "demo-orders-0-1"}
        environment |= {"PATRONI_RESTAPI_USERNAME": "operator", "PATRONI_RESTAPI_PASSWORD": "secret"}
        command = ["bash", "-c", script, "switchover.sh", *arguments]
        subprocess.run(command, env=environment, check=True, stdout=subprocess.DEVNULL)
        self.server.shutdown()
        try:
            with open(self.folder + "/psql.log") as file:
                return sorted(file.read().splitlines())
        except FileNotFoundError:
            return []


def each(command):
    return [f"{command}; 10.0.0.1", f"{command}; 10.0.0.2"]


class Switchover(unittest.TestCase):
    def test_a_primary_hands_over_before_its_pod_stops(self):
        alone, standby = Member([200]), Member([200], ["postgres/standby.signal"])
        self.assertEqual((alone.run("leave"), standby.run("leave")), ([], []))
        self.assertEqual((alone.asked[-1], standby.asked), ('/switchover {"leader": "demo-orders-0-1"}', []))

    def test_a_primary_waits_for_its_turn(self):
        primary = Member([200, 503], ["postgres/pg_replslot/demo_orders_0_0"])
        primary.run("leave")
        self.assertEqual(primary.asked, ["/leader", "/leader"])

    def test_it_waits_longer_if_its_pod_was_deleted_and_has_the_time(self):
        for grace_period, hands_over in ("echo 60", False), ("echo 15", True), ("false", True):
            primary = Member([200, 200, 200, 503], ["postgres/pg_replslot/demo_orders_0_0"])
            told = ('python3 "${0%/*}/start.py" --grace-period', grace_period)
            primary.run("leave", shortened=[("-ge 10", "-ge 0"), ("limit=20", "limit=2"), told])
            self.assertEqual(primary.asked[-1].startswith("/switchover"), hands_over, grace_period)

    def test_only_who_has_the_lock_holds_clients_back(self):
        self.assertEqual(Member([200]).run("hold"), each("PAUSE"))
        self.assertEqual(Member([503]).run("hold"), [])
        self.assertEqual(Member([200], ["fenced"]).run("hold"), [])
        self.assertEqual(Member([200], ["postgres/standby.signal"]).run("hold"), [])

    def test_a_patroni_that_ends_answers_nobody(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            member = Member([200])
            member.port = silent.getsockname()[1]
            self.assertEqual(member.run("hold"), [])

    def test_every_pooler_is_resumed_once_and_only_one_without_a_sentinel_connects_anew(self):
        told = Member([200]).run("on_role_change", "primary", "demo-orders-0")
        self.assertEqual(told, ["RECONNECT; 10.0.0.2", *each("RESUME"), "start.py demo-orders-0"])

    def test_whatever_started_is_whole(self):
        for role in ("primary", "replica"):
            member = Member([200])
            member.run("on_start", role, "demo-orders-0")
            self.assertFalse(os.path.exists(member.folder + "/data/.unfinished"), role)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        unittest.main(argv=sys.argv[:1], verbosity=2)
