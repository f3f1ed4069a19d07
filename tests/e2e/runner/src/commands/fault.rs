//! `./shop fault`: the primitives of the drills' injector, for the scripts in tests/e2e/faults.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use shop_faults::network::Network;
use shop_faults::process::{self, Signal};
use shop_faults::volume::Volume;

#[derive(clap::Subcommand, Debug)]
pub enum Primitive {
    /// Print the IDs of the processes in a pod's containers
    Processes {
        #[arg(value_parser = uid)]
        pod_uid: String,
    },
    /// Send STOP, CONT or KILL to the processes in a pod's containers
    Signal {
        #[arg(value_parser = signal)]
        signal: Signal,
        #[arg(value_parser = uid)]
        pod_uid: String,
    },
    /// Apply nftables commands in a pod's network namespace, unless the pod is gone
    Firewall {
        #[arg(value_parser = uid)]
        pod_uid: String,
        commands: String,
    },
    /// Block all writes to the file system at this path
    Freeze { mount_point: PathBuf },
    /// Allow writes to the file system at this path again
    Thaw { mount_point: PathBuf },
}

pub fn run(primitive: &Primitive) -> Result<()> {
    match primitive {
        Primitive::Processes { pod_uid } => {
            for pid in process::of_pods(&[pod_uid]) {
                screen_line!("{pid}");
            }
            Ok(())
        }
        Primitive::Signal { signal, pod_uid } => process::signal(*signal, &[pod_uid]),
        Primitive::Firewall { pod_uid, commands } => Network::of_pod(pod_uid).map_or(Ok(()), |it| it.apply(commands)),
        Primitive::Freeze { mount_point } => Volume::at(mount_point)?.freeze(),
        Primitive::Thaw { mount_point } => Volume::at(mount_point)?.thaw(),
    }
}

/// An empty or shortened UID would match the processes of other pods.
fn uid(text: &str) -> Result<String> {
    let is_uid = text.len() == 36 && text.chars().all(|it| it.is_ascii_hexdigit() || it == '-');
    ensure!(is_uid, "expected the UID of a pod");
    Ok(text.to_owned())
}

fn signal(name: &str) -> Result<Signal, &'static str> {
    match name {
        "STOP" => Ok(Signal::Stop),
        "CONT" => Ok(Signal::Continue),
        "KILL" => Ok(Signal::Kill),
        _ => Err("expected STOP, CONT or KILL"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_uid_selects_a_pod() {
        assert!(uid("0f1e2d3c-0000-4000-8000-000000000001").is_ok());
        assert!(uid("").is_err() && uid("0f1e2d3c").is_err());
    }
}
