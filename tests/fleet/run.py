"""Many resources for one operator, on a control plane whose nodes KWOK simulates. `./shop fleet` starts this in namespaces of
its own: the network has only loopback, and every process ends with it. Prints a row for each number of resources."""

import contextlib
import json
import os
import re
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections import Counter
from pathlib import Path

GIVEN = json.loads(sys.argv[1])
SERVER = "https://127.0.0.1:6443"
NODES, PODS_A_NODE = 50, 1000
# Seconds without a write after which it has converged.
QUIET = 30
EDITS = 10
started = []


def call(path, body=None, method=None):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    headers = {"Authorization": "Bearer admin", "Content-Type": kind}
    request = urllib.request.Request(SERVER + path, body and json.dumps(body).encode(), headers, method=method)
    with urllib.request.urlopen(request, context=trusted, timeout=120) as answer:
        return answer.read()


def start(name, arguments, **environment):
    log = open(f"{GIVEN['logs']}/fleet-{name}.log", "w")
    started.append(subprocess.Popen([GIVEN[name], *arguments.split()], env=environment, stdout=log, stderr=log))
    return started[-1]


def until(what, seconds, is_so):
    deadline = time.time() + seconds
    while time.time() < deadline:
        for process in started:
            if process.poll() is not None:
                sys.exit(f"{process.args[0]} has ended: see {GIVEN['logs']}/fleet-*.log")
        with contextlib.suppress(OSError):
            if is_so():
                return True
        time.sleep(2)
    print(f"not within {seconds:.0f} s: {what}", file=sys.stderr)
    return False


def write(name, version, kind, **fields):
    Path(name).write_text(json.dumps({"apiVersion": version, "kind": kind, **fields}))


def control_plane():
    global trusted
    certificate = "-subj /CN=fleet -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false -keyout tls.key -out tls.crt"
    subprocess.run(f"openssl req -x509 -newkey rsa:2048 -nodes {certificate}".split(), check=True, capture_output=True)
    trusted = ssl.create_default_context(cafile="tls.crt")
    Path("tokens").write_text("admin,admin,1,system:masters\noperator,operator,2,system:masters\n")
    for user in ["admin", "operator"]:
        write(user, "v1", "Config", **{"current-context": "it"},
              clusters=[{"name": "it", "cluster": {"server": SERVER, "certificate-authority": os.path.abspath("tls.crt")}}],
              users=[{"name": "it", "user": {"token": user}}], contexts=[{"name": "it", "context": {"cluster": "it", "user": "it"}}])
    write("policy", "audit.k8s.io/v1", "Policy", omitStages=["ResponseStarted", "ResponseComplete"],
          rules=[{"level": "Metadata", "users": ["operator"]}])
    start("etcd", "--unsafe-no-fsync --quota-backend-bytes=8000000000 --log-level=error", GOGC="200")
    start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379 --advertise-address=198.18.0.1 --service-cluster-ip-range=10.96.0.0/14 "
          "--tls-cert-file=tls.crt --tls-private-key-file=tls.key --token-auth-file=tokens --service-account-issuer=fleet "
          "--service-account-key-file=tls.key --service-account-signing-key-file=tls.key --audit-policy-file=policy "
          "--audit-log-path=audit --audit-log-maxsize=10000 --disable-admission-plugins=TaintNodesByCondition", GOGC="400", GOMEMLIMIT="8GiB")
    until("the API server answers", 120, lambda: call("/readyz"))
    start("kube-controller-manager", "--kubeconfig=admin --leader-elect=false --secure-port=0 --kube-api-qps=500 --kube-api-burst=500 "
          "--controllers=statefulset,deployment,replicaset,job,serviceaccount", GOGC="200")
    # Claims are said to be bound, and have no volume.
    without = [{"name": name} for name in ["VolumeBinding", "VolumeZone", "NodeVolumeLimits"]]
    write("scheduler", "kubescheduler.config.k8s.io/v1", "KubeSchedulerConfiguration", leaderElection={"leaderElect": False},
          clientConnection={"kubeconfig": "admin", "qps": 500, "burst": 500}, profiles=[{"plugins": {"multiPoint": {"disabled": without}}}])
    start("kube-scheduler", "--config=scheduler --secure-port=0")
    write("claims", "kwok.x-k8s.io/v1alpha1", "Stage", metadata={"name": "claims"}, spec={
        "resourceRef": {"apiGroup": "v1", "kind": "PersistentVolumeClaim"},
        "selector": {"matchExpressions": [{"key": ".status.phase", "operator": "In", "values": ["Pending"]}]},
        "next": {"statusTemplate": "phase: Bound\ncapacity:\n  storage: {{ .spec.resources.requests.storage }}"}})
    stages = [file for of in ["node", "pod"] for file in Path(GIVEN["kwok source"]).glob(f"kustomize/stage/{of}/fast/{of}-*.yaml")]
    start("kwok", "--kubeconfig=admin --manage-all-nodes --cidr=10.0.0.0/12 --config=claims" + "".join(f" --config={it}" for it in stages), HOME=".")
    for node in (f"node{number}" for number in range(NODES)):
        room = {"cpu": "1000", "memory": "10Ti", "pods": str(PODS_A_NODE)}
        call("/api/v1/nodes", {"metadata": {"name": node, "labels": {"kubernetes.io/hostname": node}}, "status": {"allocatable": room, "capacity": room}})


def install(crds):
    for arguments in [["create"], ["wait", "--for=condition=Established"]]:
        subprocess.run([GIVEN["kubectl"], "--kubeconfig=admin", "--cache-dir=.", *arguments, "-f", crds], check=True, stdout=subprocess.DEVNULL)


class Shops:
    version, kind, plural = "shop-operator.io/v1alpha1", "ShopDeployment", "shopdeployments"
    spec, edit = {"audience": {"dailyActiveUsers": "10k"}}, {"serviceLabels": {"edited": "yes"}}
    endless = "/events"
    # Seconds over which rest is measured: long enough for a periodic reconcile of every resource.
    rest = 300

    def start():
        install(GIVEN["crds"])
        names = ["postgres", "redis", "rabbitmq", "storage", "observability", "gateway", "server", "shop-operator"]
        # The allocator as in the chart.
        return start("shop-operator", "run --namespace=default --log=error", KUBECONFIG="operator", MALLOC_ARENA_MAX="1",
                     MALLOC_TRIM_THRESHOLD_="4194304", SHOP_OPERATOR_IMAGES=json.dumps({name: f"shop/{name}:1" for name in names}))


class Clusters:
    version, kind, plural = "postgresql.cnpg.io/v1", "Cluster", "clusters"
    spec, edit = {"instances": 1, "storage": {"size": "1Gi"}}, {"inheritedMetadata": {"labels": {"edited": "yes"}}}
    # What it writes again and again while an instance does not answer.
    endless = "/events|/status|/rolebindings|/leases"
    rest = 60

    def start():
        install(GIVEN["cloudnative-pg source"] + "/config/crd/bases")
        for ending in ["crt", "key"]:
            os.symlink(f"tls.{ending}", f"apiserver.{ending}")
        # As in its image.
        os.rename("operator", "operator.json")
        os.mkdir("operator")
        for architecture in ["amd64", "arm64"]:
            os.symlink(GIVEN["cloudnative-pg"], f"operator/manager_{architecture}")
        return start("cloudnative-pg", "controller --log-level=error", KUBECONFIG="operator.json", OPERATOR_NAMESPACE="default", WEBHOOK_CERT_DIR=".")


class Requests:
    """The operator's, without those for its Lease and its watches."""

    def __init__(self, endless):
        self.endless = endless
        self.log, self.rest, self.count, self.last_write = open("audit"), "", Counter(), time.time()

    def so_far(self):
        """By namespace, and verb with resource."""
        *lines, self.rest = (self.rest + self.log.read()).split("\n")
        for event in map(json.loads, lines):
            if event["verb"] != "watch" and "/default/leases" not in event["requestURI"]:
                of = event.get("objectRef", {})
                self.count[of.get("namespace"), f"{event['verb']} {of.get('resource', 'other')}/{of.get('subresource', '')}".rstrip("/")] += 1
                if event["verb"] not in ["get", "list"] and not re.search(self.endless, event["requestURI"]):
                    self.last_write = time.time()
        return self.count.copy()

    def are_quiet(self):
        self.so_far()
        return time.time() - self.last_write > QUIET


def cpu_seconds(process):
    return sum(map(int, Path(f"/proc/{process.pid}/stat").read_text().split()[13:15])) / os.sysconf("SC_CLK_TCK")


def measure(subject):
    process, made = subject.start(), 0
    until("the operator asks for something", 60, lambda: os.path.getsize("audit"))
    requests = Requests(subject.endless)
    path = lambda number: f"/apis/{subject.version}/namespaces/n{number}/{subject.plural}"
    for count in GIVEN["counts"]:
        begun = time.time()
        for number in range(made, count):
            call("/api/v1/namespaces", {"metadata": {"name": f"n{number}"}})
            call(path(number), {"apiVersion": subject.version, "kind": subject.kind, "metadata": {"name": f"it{number}"}, "spec": subject.spec})
        has_converged = until("its writes end", 60 * GIVEN["minutes"], requests.are_quiet)
        took, before, cpu = requests.last_write - begun, requests.so_far(), cpu_seconds(process)
        time.sleep(subject.rest)
        at_rest, cpu, before = requests.so_far() - before, (cpu_seconds(process) - cpu) / subject.rest, requests.count.copy()
        print("at rest:", dict(Counter(what for _, what in at_rest.elements())), file=sys.stderr)
        edited = range(made, count)[:EDITS]
        for number in edited:
            call(f"{path(number)}/it{number}", {"spec": subject.edit}, "PATCH")
        requests.last_write = begun = time.time()
        has_ended = has_converged and until("the edits end", 300, requests.are_quiet)
        periods = (time.time() - begun) / subject.rest
        in_edited = lambda counts: sum(namespace in [f"n{it}" for it in edited] for namespace, _ in counts.elements())
        for_edit = (in_edited(requests.so_far() - before) - periods * in_edited(at_rest)) / len(edited)
        urllib.request.urlopen("http://127.0.0.1:8080/metrics", timeout=60).read()
        status = Path(f"/proc/{process.pid}/status").read_text()
        resident, peak = (int(re.search(rf"{name}:\s*(\d+)", status)[1]) // 1024 for name in ["VmRSS", "VmHWM"])
        pods = json.loads(call("/api/v1/pods?limit=1"))
        pods = len(pods["items"]) + pods["metadata"].get("remainingItemCount", 0)
        cells = [GIVEN["operator"], count, pods, f"{took:.0f}" if has_converged else f"> {took:.0f}", resident, peak,
                 f"{1000 * cpu:.0f}", f"{at_rest.total() / subject.rest:.1f}", f"{for_edit:.0f}" if has_ended else ""]
        print("|", " | ".join(map(str, cells)), "|", flush=True)
        made = count


os.makedirs(GIVEN["logs"], exist_ok=True)
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    try:
        control_plane()
        measure({"shop-operator": Shops, "cloudnative-pg": Clusters}[GIVEN["operator"]])
    finally:
        for process in started:
            process.kill()
            process.wait()
