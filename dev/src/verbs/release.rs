//! `./shop release`: the command line of [`crate::release`].

use std::path::PathBuf;

use anyhow::Result;
use semver::Version;

use crate::architecture::Architecture;
use crate::place::Place;
use crate::release;
use crate::screen::Screen;

#[derive(clap::Args, Debug)]
pub struct Release {
    /// Push the images and charts below this prefix, such as registry.example.com/team
    #[arg(long)]
    pub registry: String,
    /// Sign with this private key from `cosign generate-key-pair`
    #[arg(long)]
    pub key: PathBuf,
    /// Read the key's password from this file, or from /dev/stdin [default: the key has an empty password]
    #[arg(long)]
    pub password_file: Option<PathBuf>,
    /// Write the files of the release to this folder, which must be new or empty
    #[arg(long)]
    pub out: PathBuf,
    /// The version of the charts and the plugin's archive, which must not be in the registry yet
    #[arg(long, default_value = env!("CARGO_PKG_VERSION"), value_parser = version)]
    pub version: Version,
    /// The URL at which you will publish the folder, for the krew manifest
    #[arg(long)]
    pub download_url: Option<String>,
    /// The CPU architectures of the images and the plugin, such as amd64,arm64; others than this machine's need emulation
    #[arg(long, value_delimiter = ',', default_values_t = [Architecture::HOST])]
    pub arch: Vec<Architecture>,
}

fn version(text: &str) -> Result<Version> {
    let version = Version::parse(text)?;
    anyhow::ensure!(version.build.is_empty(), "a tag in a registry cannot contain +");
    anyhow::ensure!(text.len() <= 40, "a version has at most 40 characters");
    Ok(version)
}

pub fn run(place: &Place, flags: &Release) -> Result<()> {
    let place = &super::images::for_registry(place, Some(&flags.registry));
    Screen::new(1).step("release", |step| {
        let chart = release::publish(place, flags, &|text| step.say(text))?;
        Ok((
            (),
            format!("the files are in {}, and the chart is {chart}", flags.out.display()),
        ))
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_version_must_be_fit_for_a_tag() {
        let is_accepted = ["0.2.0", "0.2.0-rc.1", "v0.2.0", "0.2", "0.2.0+7"].map(|it| super::version(it).is_ok());
        assert_eq!(is_accepted, [true, true, false, false, false]);
    }
}
