//! Keys and certificates of the embedded cluster, made once with openssl, and kubeconfigs for who holds one.
//! In: the folder and the nodes. Out: files. Existing ones are kept: a new authority would orphan every token.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::address::{Family, MOST_NODES};
use super::kubeconfig;
use super::site::Site;
use crate::command;

const DAYS: &str = "3650";
/// The user as which both regions reach the witness.
pub const REGIONS: &str = "regions";

/// Who gets a certificate: file name, subject, subject alternative names.
struct Holder {
    name: String,
    subject: String,
    alternative: Option<String>,
}

impl Holder {
    fn client(name: &str, subject: &str) -> Holder {
        Holder {
            name: name.into(),
            subject: subject.into(),
            alternative: None,
        }
    }
}

fn holders(site: Site, family: Family) -> Vec<Holder> {
    let (host, api_service) = (site.host(family), family.api_service());
    let services = "DNS:kubernetes,DNS:kubernetes.default,DNS:kubernetes.default.svc";
    let mut holders = vec![
        Holder {
            name: "apiserver".into(),
            subject: "/CN=kube-apiserver".into(),
            alternative: Some(format!(
                "IP:127.0.0.1,IP:{host},IP:{api_service},DNS:localhost,{services},DNS:kubernetes.default.svc.cluster.local"
            )),
        },
        Holder {
            name: "metrics-server".into(),
            subject: "/CN=metrics-server".into(),
            alternative: Some("DNS:metrics-server.kube-system.svc".into()),
        },
        Holder::client("admin", "/O=system:masters/CN=admin"),
        Holder::client("kubelet-client", "/O=system:masters/CN=kube-apiserver-kubelet-client"),
        Holder::client("controller-manager", "/CN=system:kube-controller-manager"),
        Holder::client("scheduler", "/CN=system:kube-scheduler"),
        Holder::client("volume", "/O=system:masters/CN=volume"),
        Holder::client("proxy", "/CN=system:kube-proxy"),
        Holder::client("front-proxy", "/CN=front-proxy-client"),
    ];
    holders.extend((site == Site::Witness).then(|| Holder::client(REGIONS, &format!("/CN={REGIONS}"))));
    holders.extend(site.nodes(MOST_NODES).map(|node| Holder {
        name: node.name(),
        subject: format!("/O=system:nodes/CN=system:node:{}", node.name()),
        alternative: Some(format!("DNS:{},IP:{}", node.name(), node.address_in(family))),
    }));
    holders
}

/// Makes what is missing; a file appears under its name only when it is complete.
pub fn ensure(folder: &Path, log: &Path, site: Site, family: Family) -> Result<()> {
    let pki = Pki::with_authority(folder, log)?;
    if !pki.file("service-account.pub").is_file() {
        pki.key("service-account.key")?;
        pki.openssl(&[
            "pkey",
            "-in",
            "service-account.key",
            "-pubout",
            "-out",
            "service-account.pub.new",
        ])?;
        pki.finish("service-account.pub")?;
    }
    for holder in holders(site, family) {
        pki.certificate(&holder)?;
        let file = pki.file(&format!("{}.conf", holder.name));
        kubeconfig::write_for_daemon(&file, folder, &holder.name, &site.api_server(family))?;
    }
    Ok(())
}

/// The certificates of the regions' links, from an authority that signs nothing else.
pub fn ensure_links(folder: &Path, log: &Path) -> Result<()> {
    let pki = Pki::with_authority(folder, log)?;
    Site::REGIONS.into_iter().try_for_each(|site| {
        pki.certificate(&Holder {
            name: site.name().into(),
            subject: format!("/CN={}", site.name()),
            alternative: Some(format!("IP:{}", site.public_address())),
        })
    })
}

struct Pki<'a> {
    folder: PathBuf,
    log: &'a Path,
}

impl<'a> Pki<'a> {
    fn with_authority(folder: &Path, log: &'a Path) -> Result<Self> {
        std::fs::create_dir_all(folder)?;
        let folder = folder.to_path_buf();
        let pki = Pki { folder, log };
        if !pki.file("ca.crt").is_file() {
            pki.key("ca.key")?;
            let request = ["req", "-x509", "-new", "-key", "ca.key", "-days", DAYS];
            pki.openssl(&[&request[..], &["-subj", "/CN=shop-operator-dev", "-out", "ca.crt.new"]].concat())?;
            pki.finish("ca.crt")?;
        }
        Ok(pki)
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    fn openssl(&self, args: &[&str]) -> Result<()> {
        command::logged(Command::new("openssl").current_dir(&self.folder).args(args), self.log)
    }

    fn finish(&self, name: &str) -> Result<()> {
        std::fs::rename(self.file(&format!("{name}.new")), self.file(name))
            .with_context(|| format!("cannot install {name}"))
    }

    fn key(&self, name: &str) -> Result<()> {
        let partial = format!("{name}.new");
        self.openssl(&[
            "genpkey",
            "-algorithm",
            "EC",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-out",
            &partial,
        ])?;
        self.finish(name)
    }

    fn certificate(&self, holder: &Holder) -> Result<()> {
        let Holder {
            name,
            subject,
            alternative,
        } = holder;
        if self.file(&format!("{name}.crt")).is_file() {
            return Ok(());
        }
        let (key, request, extensions) = (format!("{name}.key"), format!("{name}.csr"), format!("{name}.ext"));
        let partial = format!("{name}.crt.new");
        self.key(&key)?;
        let names = alternative
            .as_ref()
            .map(|names| format!("subjectAltName={names}\n"))
            .unwrap_or_default();
        let text = format!("basicConstraints=CA:FALSE\nextendedKeyUsage=serverAuth,clientAuth\n{names}");
        std::fs::write(self.file(&extensions), text)?;
        self.openssl(&["req", "-new", "-key", &key, "-subj", subject, "-out", &request])?;
        let sign = [
            "x509",
            "-req",
            "-in",
            &request,
            "-CA",
            "ca.crt",
            "-CAkey",
            "ca.key",
            "-CAcreateserial",
        ];
        self.openssl(&[&sign[..], &["-days", DAYS, "-extfile", &extensions, "-out", &partial]].concat())?;
        for file in [&request, &extensions] {
            std::fs::remove_file(self.file(file))?;
        }
        self.finish(&format!("{name}.crt"))
    }
}

/// The content of a file in base64.
pub fn base64(file: &Path) -> Result<String> {
    command::output(Command::new("base64").arg("-w0").arg(file))
}
