//! Complete build contexts, for a container engine that runs elsewhere: see dev/container.
//! The output is a folder for each image, and the list `images.txt`. Each line of the list has an image's name, its
//! reference and, if it has one, the argument `VERSION` of its Containerfile.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use super::recipe::{self, Recipe};
use super::{Request, SOURCES_CHANGED, program, refresh, source};

/// Compiles everything, writes the contexts to a new folder, and returns the references by name.
pub fn export(request: &Request<'_>, folder: &Path) -> Result<BTreeMap<String, String>> {
    ensure!(!folder.exists(), "{} exists already", folder.display());
    let place = request.place;
    let wanted = Vec::from_iter(recipe::programs());
    let keys = source::program_keys(&place.checkout, place.build, &wanted)?;
    (request.progress)("compiling operator and services");
    let programs = program::ensure(&place.checkout, &place.cache, place.build, &wanted, &keys, request.log)?;
    let programs = programs.context(SOURCES_CHANGED)?;
    let (mut references, mut list) = (BTreeMap::new(), String::new());
    for recipe in recipe::wanted() {
        let built = super::built_files(request, recipe, &programs)?;
        write(&place.checkout, recipe, &built, &folder.join(recipe.name))?;
        let key = super::key(place, recipe, &keys)?;
        let reference = recipe::reference(request.registry, recipe.name, &key);
        list += &format!("{} {reference} {}\n", recipe.name, recipe.version().unwrap_or_default());
        references.insert(recipe.name.to_string(), reference);
    }
    std::fs::write(folder.join("images.txt"), list)?;
    Ok(references)
}

fn write(checkout: &Path, recipe: &Recipe, built: &[PathBuf], context: &Path) -> Result<()> {
    assemble(checkout, recipe, built, context)?;
    match refresh::requested(checkout)? {
        Some(requested) => refresh::upgrade_in(context, &requested),
        None => Ok(()),
    }
}

/// Puts the recipe's own files and those that were built for it into one folder.
pub(super) fn assemble(checkout: &Path, recipe: &Recipe, built: &[PathBuf], context: &Path) -> Result<()> {
    copy(&recipe.context(checkout), context)?;
    for file in built {
        let target = context.join(file.file_name().context("a file has a name")?);
        // The sources of a Go program may be in a folder of the same name.
        if target.is_dir() {
            std::fs::remove_dir_all(&target)?;
        }
        copy(file, &target)?;
    }
    Ok(())
}

fn copy(original: &Path, target: &Path) -> Result<()> {
    let failed = || format!("cannot copy {} to {}", original.display(), target.display());
    if !original.is_dir() {
        return std::fs::copy(original, target).map(drop).with_context(failed);
    }
    std::fs::create_dir_all(target).with_context(failed)?;
    for entry in std::fs::read_dir(original).with_context(failed)? {
        let name = entry?.file_name();
        copy(&original.join(&name), &target.join(&name))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_replaces_the_folder_of_its_sources() {
        let (folder, checkout) = (
            tempfile::tempdir().unwrap(),
            Path::new(env!("CARGO_MANIFEST_DIR")).join(".."),
        );
        let (program, context) = (folder.path().join("free-space"), folder.path().join("context"));
        std::fs::write(&program, "compiled").unwrap();
        let recipe = recipe::ALL.iter().find(|it| it.name == "storage").unwrap();
        assemble(&checkout, recipe, &[program], &context).unwrap();
        assert_eq!(std::fs::read(context.join("free-space")).unwrap(), b"compiled");
    }

    #[test]
    fn a_context_is_complete_and_a_refresh_upgrades_each_debian_stage() {
        let folder = tempfile::tempdir().unwrap();
        let (checkout, context) = (folder.path(), folder.path().join("out/kafka"));
        let recipe = recipe::ALL.iter().find(|it| it.name == "kafka").unwrap();
        let stages =
            "FROM debian:trixie-slim AS build\nRUN a\nFROM debian:trixie-slim\nRUN b\nFROM scratch\nCOPY c /\n";
        std::fs::create_dir_all(checkout.join("images/kafka/src")).unwrap();
        std::fs::write(checkout.join("images/kafka/Containerfile"), stages).unwrap();
        std::fs::write(checkout.join("images/kafka/src/Main.java"), "source").unwrap();
        std::fs::write(checkout.join("binary"), "compiled").unwrap();
        let read = |name: &str| std::fs::read_to_string(context.join(name)).unwrap();

        write(checkout, recipe, &[checkout.join("binary")], &context).unwrap();
        assert_eq!(
            ["Containerfile", "src/Main.java", "binary"].map(read),
            [stages, "source", "compiled"]
        );

        refresh::request(checkout).unwrap();
        write(checkout, recipe, &[], &context).unwrap();
        let upgraded = read("Containerfile");
        let steps = Vec::from_iter(upgraded.lines().map(|it| it.get(..11).unwrap_or(it)));
        let upgrade = ["FROM debian", "COPY refres", "RUN apt-get"];
        let expected = [
            &upgrade[..],
            &["RUN a"],
            &upgrade,
            &["RUN b", "FROM scratc", "COPY c /"],
        ];
        assert_eq!(steps, expected.concat());
        assert_eq!(Some(read("refreshed")), refresh::requested(checkout).unwrap());
    }
}
