# The programs of the embedded cluster and of a release that are downloaded, for x86-64. Each checksum is the one in the
# archive's index: repodata.json at conda-forge, Packages at Debian. `programs` maps a tool's name to its path in the
# package.
- archive: conda-forge
  file: linux-64/kubernetes-client-1.34.3-h6950dcc_0.conda
  version: "1.34.3"
  sha256: 1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e
  kubernetes: "1.34"
  programs: {kubectl: bin/kubectl}
- archive: conda-forge
  file: linux-64/kubernetes-node-1.34.3-h6950dcc_0.conda
  version: "1.34.3"
  sha256: d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16
  kubernetes: "1.34"
  programs: {kubelet: bin/kubelet, kube-proxy: bin/kube-proxy}
- archive: conda-forge
  file: linux-64/kubernetes-server-1.34.3-h6950dcc_0.conda
  version: "1.34.3"
  sha256: 631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907
  kubernetes: "1.34"
  programs: {kube-apiserver: bin/kube-apiserver, kube-controller-manager: bin/kube-controller-manager, kube-scheduler: bin/kube-scheduler}
- archive: conda-forge
  file: linux-64/kubernetes-client-1.30.3-haa56f51_0.conda
  version: "1.30.3"
  sha256: 88b0ac855600f255ae60a4c58a11ceee2258e520e3f9d2a90dead86ffe89f1a5
  kubernetes: "1.30"
  programs: {kubectl: bin/kubectl}
- archive: conda-forge
  file: linux-64/kubernetes-node-1.30.3-haa56f51_0.conda
  version: "1.30.3"
  sha256: f68ae0e802d5db2bdbdb46b512a7b64fcf3eac339c10330ce77e48ec2581595e
  kubernetes: "1.30"
  programs: {kubelet: bin/kubelet, kube-proxy: bin/kube-proxy}
- archive: conda-forge
  file: linux-64/kubernetes-server-1.30.3-haa56f51_0.conda
  version: "1.30.3"
  sha256: f56586392571c56af013cdf364167ae8dc7d7ab93acc06bab90d5133f62a60f6
  kubernetes: "1.30"
  programs: {kube-apiserver: bin/kube-apiserver, kube-controller-manager: bin/kube-controller-manager, kube-scheduler: bin/kube-scheduler}
- archive: conda-forge
  file: linux-64/kubernetes-helm-3.19.0-h519d9b9_0.conda
  version: "3.19.0"
  sha256: fe3c66055645592d83f85603ad03392cb1df5fa205786f6b3dd5e8548009a899
  programs: {helm: bin/helm}
- archive: debian
  file: pool/main/c/containerd/containerd_1.7.24~ds1-6+deb13u1_amd64.deb
  version: "1.7.24"
  sha256: ed708deb96fe476a3bce4efa5c0538dfbcf717ab9a7c7944ba7260342c25899c
  programs: {containerd: usr/bin/containerd, containerd-shim-runc-v2: usr/bin/containerd-shim-runc-v2}
- archive: debian
  file: pool/main/d/docker-registry/docker-registry_2.8.3+ds1-2+b8_amd64.deb
  version: "2.8.3"
  sha256: f0577a2581fbf090716d8bd57f14d0b25a25eba6c87c3a8c252ddbf1a6bd0470
  programs: {registry: usr/bin/docker-registry}
- archive: debian
  file: pool/main/e/etcd/etcd-server_3.5.16-4_amd64.deb
  version: "3.5.16"
  sha256: 0875921bb0d023f2af9b8e15cdfbe417a03e65731345fb832c40f9c2dd72967b
  programs: {etcd: usr/bin/etcd}
- archive: conda-forge
  file: linux-64/cosign-3.0.4-ha1ccbab_0.conda
  version: "3.0.4"
  sha256: 047e710de2ebe65c847d811f9f9d8cc39fec1ecca160ef2d38522bd5e825793b
  programs: {cosign: bin/cosign}
- archive: conda-forge
  file: linux-64/syft-1.44.0-hfc2019e_0.conda
  version: "1.44.0"
  sha256: 52dd0df33a38f6c4d226431bba6da36e6af9a7ed85d1f30c6909bb307bca5f90
  programs: {syft: bin/syft}
