//! The CPU architectures of images, and what it takes to build for one that this machine does not have.

use std::fmt;
use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::failure::Failure;
use crate::images::debian::KEYRING;
use crate::{command, user};

/// The names are those of Debian, Go and OCI.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Architecture {
    Amd64,
    Arm64,
}

impl Architecture {
    pub const HOST: Self = if cfg!(target_arch = "aarch64") {
        Self::Arm64
    } else {
        Self::Amd64
    };

    /// Its name in Linux, Rust, GCC and QEMU.
    pub fn machine(self) -> &'static str {
        match self {
            Self::Amd64 => "x86_64",
            Self::Arm64 => "aarch64",
        }
    }

    pub fn rust_target(self) -> String {
        format!("{}-unknown-linux-gnu", self.machine())
    }

    fn linker(self) -> String {
        format!("{}-linux-gnu-gcc", self.machine())
    }

    /// Makes a cargo command compile for this architecture.
    pub fn select(self, cargo: &mut Command) {
        let target = self.rust_target();
        let variable = format!("CARGO_TARGET_{}_LINKER", target.to_uppercase().replace('-', "_"));
        cargo.args(["--target", &target]).env(variable, self.linker());
    }

    /// Names everything that is missing at once, because the build would find the last one only after many minutes.
    pub fn require_tools(self) -> Result<()> {
        let (machine, target) = (self.machine(), self.rust_target());
        let runs = |program: &str| command::succeeds(Command::new(program).arg("--version"));
        let library = command::output(user::command("rustc").args(["--print=target-libdir", "--target", &target]));
        let emulator = std::fs::read_to_string(format!("/proc/sys/fs/binfmt_misc/qemu-{machine}"));
        let needs = [
            (
                library.is_ok_and(|it| Path::new(it.trim()).is_dir()),
                format!("the Rust target: rustup target add {target}"),
            ),
            (
                runs(&self.linker()),
                format!(
                    "a cross compiler: the Debian packages gcc-{}-linux-gnu and libc6-dev-{self}-cross",
                    machine.replace('_', "-")
                ),
            ),
            (
                emulator.is_ok_and(|it| works_in_containers(&it)),
                "QEMU, registered with binfmt_misc and its flag F: the Debian package qemu-user-static".into(),
            ),
            (
                runs("buildah") && runs("mmdebstrap") && Path::new(KEYRING).is_file(),
                "the Debian packages buildah, mmdebstrap and debian-archive-keyring".into(),
            ),
        ];
        let missing = needs
            .into_iter()
            .filter(|(is_there, _)| !is_there)
            .map(|(_, what)| what);
        let failure = missing.fold(Failure::new(format!("tools for {self} are missing")), Failure::detail);
        match failure.details.is_empty() {
            true => Ok(()),
            false => Err(failure.way_out("install them, then run the same command again").into()),
        }
    }
}

/// Without the flag `F`, the kernel looks for the emulator in the image's file system.
fn works_in_containers(registration: &str) -> bool {
    let mut flags = registration.lines().filter_map(|line| line.strip_prefix("flags:"));
    registration.starts_with("enabled") && flags.any(|it| it.contains('F'))
}

impl fmt::Display for Architecture {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Amd64 => "amd64",
            Self::Arm64 => "arm64",
        })
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_emulator_must_be_enabled_and_preloaded() {
        let entry = |state, flags| format!("{state}\ninterpreter /usr/bin/QEMU-F\nflags: {flags}\noffset 0\n");
        let entries = [entry("enabled", "POF"), entry("enabled", "PO"), entry("disabled", "F")];
        assert_eq!(entries.map(|it| super::works_in_containers(&it)), [true, false, false]);
    }
}
