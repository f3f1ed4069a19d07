//! Which programs are needed, and the Go package that each can be compiled from. A table: nothing is decided here.

/// A program of a Go module in this repository, or of one that it pins.
#[derive(Debug, PartialEq, Eq)]
pub struct Tool {
    pub name: &'static str,
    pub package: &'static str,
    pub tags: &'static str,
    /// Link-time variables that carry the version.
    pub version_variables: &'static [&'static str],
}

impl Tool {
    /// The folder of that module. Not a field: the digests of all tools would change, and Kubernetes be compiled again.
    pub fn module(&self) -> &'static str {
        if STORAGE.contains(&self) {
            "images/storage"
        } else if VICTORIA.contains(&self) {
            "images/observability"
        } else if *self == TOXIPROXY {
            "dev/wire"
        } else {
            "dev/tools"
        }
    }
}

const KUBERNETES_VERSION: &[&str] = &[
    "k8s.io/component-base/version.gitVersion",
    "k8s.io/component-base/version.gitMajor",
    "k8s.io/component-base/version.gitMinor",
    "k8s.io/component-base/version.gitTreeState",
    "k8s.io/client-go/pkg/version.gitVersion",
];

const fn kubernetes(name: &'static str, package: &'static str) -> Tool {
    Tool {
        name,
        package,
        tags: "",
        version_variables: KUBERNETES_VERSION,
    }
}

const fn plain(name: &'static str, package: &'static str) -> Tool {
    Tool {
        name,
        package,
        tags: "",
        version_variables: &[],
    }
}

const fn containerd(name: &'static str, package: &'static str) -> Tool {
    Tool {
        name,
        package,
        tags: "no_btrfs no_devmapper no_zfs no_aufs",
        version_variables: &[],
    }
}

pub static API_SERVER: Tool = kubernetes("kube-apiserver", "k8s.io/kubernetes/cmd/kube-apiserver");
pub static CONTROLLER_MANAGER: Tool = kubernetes(
    "kube-controller-manager",
    "k8s.io/kubernetes/cmd/kube-controller-manager",
);
pub static SCHEDULER: Tool = kubernetes("kube-scheduler", "k8s.io/kubernetes/cmd/kube-scheduler");
pub static KUBELET: Tool = kubernetes("kubelet", "k8s.io/kubernetes/cmd/kubelet");
pub static KUBE_PROXY: Tool = kubernetes("kube-proxy", "k8s.io/kubernetes/cmd/kube-proxy");
pub static KUBECTL: Tool = kubernetes("kubectl", "k8s.io/kubernetes/cmd/kubectl");
pub static ETCD: Tool = plain("etcd", "go.etcd.io/etcd/server/v3");
pub static CONTAINERD: Tool = containerd("containerd", "github.com/containerd/containerd/v2/cmd/containerd");
pub static SHIM: Tool = containerd(
    "containerd-shim-runc-v2",
    "github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2",
);
pub static REGISTRY: Tool = plain("registry", "./registry");
pub static HELM: Tool = plain("helm", "helm.sh/helm/v3/cmd/helm");
pub static COREDNS: Tool = plain("coredns", "./coredns");
pub static METRICS_SERVER: Tool = plain("metrics-server", "sigs.k8s.io/metrics-server/cmd/metrics-server");
pub static PAUSE: Tool = plain("pause", "./pause");
pub static VOLUME: Tool = plain("volume", "./volume");

/// Delays the connections between two regions.
pub static TOXIPROXY: Tool = plain("toxiproxy", "github.com/Shopify/toxiproxy/v2/cmd/server");

/// The program of an image. It shares nothing with the cluster, so it has a module of its own.
static VERSITYGW: Tool = Tool {
    name: "versitygw",
    package: "github.com/versity/versitygw/cmd/versitygw",
    tags: "",
    version_variables: &["main.Version"],
};

/// In the image of every server that does not tell how full its volume is.
pub static FREE_SPACE: Tool = plain("free-space", "./free-space");
pub static REDIS: &[&Tool] = &[&FREE_SPACE];
pub static STORAGE: &[&Tool] = &[&VERSITYGW, &FREE_SPACE];

const fn victoria(name: &'static str, package: &'static str) -> Tool {
    Tool {
        version_variables: &["github.com/VictoriaMetrics/VictoriaMetrics/lib/buildinfo.Version"],
        ..plain(name, package)
    }
}

pub static VMALERT: Tool = victoria("vmalert", "github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert");
/// The programs of another image, which share most of their packages.
pub static VICTORIA: &[&Tool] = &[
    &victoria(
        "victoria-metrics",
        "github.com/VictoriaMetrics/VictoriaMetrics/app/victoria-metrics",
    ),
    &victoria(
        "victoria-logs",
        "github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs",
    ),
    &VMALERT,
    &FREE_SPACE,
];

/// What `--context` needs: someone else runs the cluster.
pub static CLIENTS: &[&Tool] = &[&KUBECTL, &HELM];

/// What the embedded cluster needs before a shop can sell. Autoscaling also needs [`METRICS_SERVER`].
pub static CLUSTER: &[&Tool] = &[
    &PAUSE,
    &ETCD,
    &SHIM,
    &CONTAINERD,
    &REGISTRY,
    &SCHEDULER,
    &KUBE_PROXY,
    &KUBELET,
    &KUBECTL,
    &CONTROLLER_MANAGER,
    &API_SERVER,
    &HELM,
    &VOLUME,
    &COREDNS,
];
