//! Security updates. Debian's packages cannot be pinned, so a file in the checkout says when they were last wanted anew.
//! Its content is part of every image's tag, and of a layer on the base image, so that no cached layer above it is reused.

use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Context, Result};

use super::builder::Builder;
use super::debian;
use crate::user;

const FILE: &str = "images/refreshed";
const UPGRADE: &str = "COPY refreshed /etc/shop-refreshed
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get upgrade --yes && apt-get clean && rm -rf /var/lib/apt/lists/*";

pub fn request(checkout: &Path) -> Result<()> {
    let (file, now) = (checkout.join(FILE), jiff::Timestamp::now());
    std::fs::write(&file, format!("{now:.0}\n")).with_context(|| format!("cannot write {}", file.display()))?;
    user::chown(&file)
}

/// Nothing if no refresh was ever requested.
pub(super) fn requested(checkout: &Path) -> Result<Option<String>> {
    match std::fs::read_to_string(checkout.join(FILE)) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        read => read.map(Some).with_context(|| format!("cannot read {FILE}")),
    }
}

/// Replaces the base image with one whose packages are upgraded, once for each request.
pub(super) fn upgrade_base(builder: &Builder, work: &Path, requested: &str, log: &Path) -> Result<()> {
    let (mark, wanted) = (work.join(debian::UPGRADED), format!("{builder:?} {requested}"));
    if std::fs::read_to_string(&mark).is_ok_and(|it| it == wanted) && builder.has(&builder.base_reference()) {
        return Ok(());
    }
    let context = tempfile::tempdir_in(work)?;
    std::fs::write(context.path().join("refreshed"), requested)?;
    let recipe = format!("FROM {}\n{UPGRADE}\n", debian::NAME);
    std::fs::write(context.path().join("Containerfile"), recipe)?;
    super::retry_once(log, || {
        builder.build(context.path(), &builder.base_reference(), None, log)
    })?;
    Ok(std::fs::write(mark, wanted)?)
}

/// Makes a build context upgrade its own base image, for a builder whose base image is not ours to replace.
pub(super) fn upgrade_in(context: &Path, requested: &str) -> Result<()> {
    let file = context.join("Containerfile");
    let base = format!("FROM {}", debian::NAME);
    let upgraded = |line: &str| match line.starts_with(&base) {
        true => format!("{line}\n{UPGRADE}\n"),
        false => format!("{line}\n"),
    };
    let recipe: String = std::fs::read_to_string(&file)?.lines().map(upgraded).collect();
    std::fs::write(file, recipe)?;
    Ok(std::fs::write(context.join("refreshed"), requested)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::architecture::Architecture;
    use crate::images::recipe::ALL;

    #[test]
    fn a_refresh_or_another_architecture_gives_an_unchanged_recipe_a_new_tag() {
        let checkout = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(checkout.path().join("images/rabbitmq")).unwrap();
        let recipe = ALL.iter().find(|it| it.name == "rabbitmq").unwrap();
        let key = || recipe.key(checkout.path(), Architecture::Amd64, None).unwrap();
        let before = key();
        assert_ne!(recipe.key(checkout.path(), Architecture::Arm64, None).unwrap(), before);
        request(checkout.path()).unwrap();
        assert_ne!(key(), before);
        assert_eq!(key(), key());
    }
}
