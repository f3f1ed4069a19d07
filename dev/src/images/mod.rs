//! All images of the shop: built when their content changed, pushed when the registry lacks them.
//! In: a checkout, the cache, a registry. Out: one reference per image, tagged with the key of its content.
//! Nothing here knows the cluster. Images of packages and of Go programs are built while cargo compiles the programs for
//! the others.

mod builder;
pub mod contexts;
pub mod debian;
pub mod program;
mod recipe;
pub mod refresh;
mod registry;
pub mod release;
mod source;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use builder::Builder;
use program::Programs;
use recipe::{Content, Program, Recipe};
use registry::Manifest;

use crate::command;
use crate::place::Place;
use crate::tools;
use crate::user;

pub struct Request<'a> {
    pub place: &'a Place,
    /// Host, and path if wanted: `registry.example.com/team`. Without it images are built and pushed nowhere.
    pub registry: Option<&'a str>,
    /// Images that are not needed yet. Their references are returned all the same.
    pub skipped: &'a [&'a str],
    /// For the embedded registry only.
    pub plain_http: bool,
    /// All output of child processes; cargo writes to `programs.log` beside it, for it runs at the same time.
    pub log: &'a Path,
    pub progress: &'a dyn Fn(&str),
}

pub struct Built {
    /// By name: `postgres` → `registry.example.com/team/postgres:0123456789abcdef`.
    pub references: BTreeMap<String, String>,
    /// What the registry keeps for them, compressed, shared layers counted once; 0 when it does not say.
    pub bytes: u64,
}

/// One image, its key, and what the registry says of it.
struct Item {
    recipe: &'static Recipe,
    key: String,
    manifest: Option<Manifest>,
}

/// All images' names.
pub fn names() -> impl Iterator<Item = &'static str> {
    recipe::ALL.iter().map(|recipe| recipe.name)
}

/// The same, and those that are built on request.
pub fn wanted_names() -> impl Iterator<Item = &'static str> {
    recipe::wanted().map(|recipe| recipe.name)
}

/// Pushes an image index for images that are in the registry, one for each architecture, and returns its reference.
pub fn push_index(request: &Request<'_>, name: &str, members: &[String]) -> Result<String> {
    let work = request.place.cache.join("images");
    let _lock = lock(&work, request.progress)?;
    let reference = index_reference(request.registry, name, members);
    let pushed = Builder::find(&work, None)?.push_index(members, &reference, request.plain_http, request.log);
    pushed.with_context(|| format!("cannot push the index {reference}"))?;
    Ok(reference)
}

/// The tag follows from the digests of the members, so an unchanged image keeps it from one release to the next.
fn index_reference(registry: Option<&str>, name: &str, members: &[String]) -> String {
    recipe::reference(registry, name, &source::Hash::new().text(&members.join(" ")).short())
}

/// A program of the workspace: compiled with all others, unless it is there already.
pub fn program(place: &Place, binary: &str, log: &Path) -> Result<PathBuf> {
    let (checkout, cache, build) = (&place.checkout, &place.cache, place.build);
    let wanted: Vec<Program> = recipe::programs().collect();
    let kept = |keys: &BTreeMap<&str, String>| {
        let file = program::kept(cache, keys.get(binary)?, binary);
        file.is_file().then_some(file)
    };
    for _ in 0..TRIES {
        let keys = source::program_keys(checkout, build, &wanted)?;
        if let Some(file) = kept(&keys) {
            return Ok(file);
        }
        eprintln!("shop: compiling the binaries (log in .shop/logs/programs.log)");
        if let Some(programs) = program::ensure(checkout, cache, build, &wanted, &keys, log)? {
            return programs
                .get(binary)
                .cloned()
                .with_context(|| format!("binary {binary} not found"));
        }
    }
    anyhow::bail!("{SOURCES_CHANGED}")
}

const SOURCES_CHANGED: &str = "source files kept changing during the build: retry when they have stopped changing";

/// How often a build starts anew because a source file was saved under it.
const TRIES: usize = 3;

pub fn build_and_push(request: &Request<'_>) -> Result<Built> {
    build_and_push_with(request, &Vec::from_iter(recipe::programs()))
}

fn build_and_push_with(request: &Request<'_>, wanted: &[Program]) -> Result<Built> {
    let mut work = request.place.cache.join("images");
    // Each architecture has its own store, because the base image has the same name in all.
    work.extend(request.place.build.foreign().map(|it| it.to_string()));
    let _lock = lock(&work, request.progress)?;
    for _ in 0..TRIES {
        let keys = source::program_keys(&request.place.checkout, request.place.build, wanted)?;
        let mut items = items(request, &keys)?;
        let is_wanted = |item: &&Item| !request.skipped.contains(&item.recipe.name);
        let missing: Vec<&Item> = items
            .iter()
            .filter(is_wanted)
            .filter(|item| item.manifest.is_none())
            .collect();
        if missing.is_empty() || make(request, &work, &missing, wanted, &keys)? {
            return Ok(built(request, &mut items));
        }
    }
    anyhow::bail!("{SOURCES_CHANGED}")
}

fn built(request: &Request<'_>, items: &mut [Item]) -> Built {
    for item in items.iter_mut().filter(|item| item.manifest.is_none()) {
        item.manifest = seen(request, item.recipe, &item.key);
    }
    let reference = |item: &Item| recipe::reference(request.registry, item.recipe.name, &item.key);
    Built {
        references: items
            .iter()
            .map(|item| (item.recipe.name.to_string(), reference(item)))
            .collect(),
        bytes: registry::bytes(items.iter().filter_map(|item| item.manifest.as_ref())),
    }
}

fn items(request: &Request<'_>, keys: &BTreeMap<&'static str, String>) -> Result<Vec<Item>> {
    let item = |recipe: &'static Recipe| {
        let key = key(request.place, recipe, keys)?;
        Ok(Item {
            recipe,
            manifest: seen(request, recipe, &key),
            key,
        })
    };
    recipe::wanted().map(item).collect()
}

fn key(place: &Place, recipe: &Recipe, program_keys: &BTreeMap<&'static str, String>) -> Result<String> {
    // The Go module lies in the recipe's folder, which the key covers.
    let program = match recipe.content {
        Content::Packages | Content::Module(_) => None,
        Content::Program(program) => program_keys.get(program.binary).map(String::as_str),
    };
    recipe.key(&place.checkout, place.build.architecture(), program)
}

fn seen(request: &Request<'_>, recipe: &Recipe, key: &str) -> Option<Manifest> {
    request
        .registry
        .and_then(|registry| registry::manifest(registry, request.plain_http, recipe.name, key))
}

/// Builds and pushes what is missing; `false` when the sources changed meanwhile.
fn make(
    request: &Request<'_>,
    work: &Path,
    missing: &[&Item],
    wanted: &[Program],
    keys: &BTreeMap<&'static str, String>,
) -> Result<bool> {
    let builder = Builder::find(work, request.place.build.foreign())?;
    let (compiled, others): (Vec<&Item>, Vec<&Item>) = missing
        .iter()
        .partition(|item| matches!(item.recipe.content, Content::Program(_)));
    let cargo_log = request.log.with_file_name("programs.log");
    let Place {
        checkout, cache, build, ..
    } = request.place;
    std::thread::scope(|scope| {
        let compiling = (!compiled.is_empty())
            .then(|| scope.spawn(|| program::ensure(checkout, cache, *build, wanted, keys, &cargo_log)));
        let prepared =
            without_cargo(request, &builder, work, &others).and_then(|()| package_layers(request, &builder, &compiled));
        if let Err(error) = prepared {
            (request.progress)("failed; waiting for the compiler to exit");
            return Err(error);
        }
        let Some(compiling) = compiling else { return Ok(true) };
        (request.progress)("compiling operator and services");
        let programs = match compiling.join() {
            Ok(programs) => programs?,
            Err(_) => anyhow::bail!("the thread that runs cargo panicked"),
        };
        let Some(programs) = programs else { return Ok(false) };
        for item in &compiled {
            with_programs(request, &builder, item, &programs)?;
        }
        Ok(true)
    })
}

/// The base, what is built from packages alone, and Go programs.
fn without_cargo(request: &Request<'_>, builder: &Builder, work: &Path, items: &[&Item]) -> Result<()> {
    builder.tidy(request.log)?;
    (request.progress)("base");
    debian::ensure(builder, work, request.log).context("cannot build the base image")?;
    let place = request.place;
    if let Some(requested) = refresh::requested(&place.checkout)? {
        refresh::upgrade_base(builder, work, &requested, request.log).context("cannot upgrade the base image")?;
    }
    for item in items {
        with_programs(request, builder, item, &Programs::new())?;
    }
    Ok(())
}

/// The layers below the binaries, and the storefront. The builder's cache has them when the binaries are compiled.
fn package_layers(request: &Request<'_>, builder: &Builder, items: &[&Item]) -> Result<()> {
    for item in items {
        let context = item.recipe.context(&request.place.checkout);
        (request.progress)(&format!(
            "compiling operator and services; packages of {}",
            item.recipe.name
        ));
        retry_once(request.log, || {
            builder.build_packages(&context, item.recipe.version(), request.log)
        })
        .with_context(|| format!("image {} cannot be built", item.recipe.name))?;
        if item.recipe.has_storefront() {
            tools::web::Web::ensure(request.place, request.progress)?;
        }
    }
    Ok(())
}

/// Builds one image unless the builder still has it, and pushes it.
fn one(request: &Request<'_>, builder: &Builder, item: &Item, context: &Path) -> Result<()> {
    let name = item.recipe.name;
    (request.progress)(&format!("building the image {name}"));
    let local = recipe::reference(None, name, &item.key);
    if !builder.has(&local) {
        retry_once(request.log, || {
            builder.build(context, &local, item.recipe.version(), request.log)
        })
        .with_context(|| format!("image {name} cannot be built"))?;
    }
    let Some(registry) = request.registry else {
        return Ok(());
    };
    let remote = recipe::reference(Some(registry), name, &item.key);
    retry_once(request.log, || {
        builder.push(&local, &remote, request.plain_http, request.log)
    })
    .with_context(|| format!("image {name} cannot be pushed to {registry}"))
}

/// The same, with the recipe's own files and its programs in the build context.
fn with_programs(request: &Request<'_>, builder: &Builder, item: &Item, programs: &Programs) -> Result<()> {
    let built = built_files(request, item.recipe, programs)?;
    let folder = tempfile::tempdir_in(request.place.cache.join("images"))?;
    contexts::assemble(&request.place.checkout, item.recipe, &built, folder.path())?;
    one(request, builder, item, folder.path())
}

/// The files that an image needs besides its own. Go programs and the storefront are built here if they are missing.
fn built_files(request: &Request<'_>, recipe: &Recipe, programs: &Programs) -> Result<Vec<PathBuf>> {
    let place = request.place;
    match recipe.content {
        Content::Packages => Ok(Vec::new()),
        Content::Module(wanted) => {
            tools::ensure(place, wanted, request.log, request.progress)?;
            wanted.iter().map(|tool| tools::path(place, tool)).collect()
        }
        Content::Program(Program { binary, .. }) => {
            let file = programs
                .get(binary)
                .with_context(|| format!("binary {binary} not found"))?;
            let mut files = vec![file.clone()];
            if recipe.has_storefront() {
                files.push(tools::web::Web::ensure(place, request.progress)?.archive());
            }
            Ok(files)
        }
    }
}

/// One build at a time per cache; the lock goes with the process.
fn lock(work: &Path, progress: &dyn Fn(&str)) -> Result<File> {
    user::make_folder(work)?;
    let path = work.join("lock");
    let file = File::create(&path).with_context(|| format!("cannot write {}", path.display()))?;
    if file.try_lock().is_err() {
        progress("waiting for another build of the images");
        file.lock().with_context(|| format!("cannot lock {}", path.display()))?;
    }
    Ok(file)
}

/// For work that fetches from afar: a second try when the first failed, and the second's words if it fails as well.
fn retry_once(log: &Path, mut work: impl FnMut() -> Result<()>) -> Result<()> {
    let Err(error) = work() else { return Ok(()) };
    writeln!(command::open_log(log)?, "{error:#}: retrying")?;
    work()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_that_fails_once_succeeds_and_the_log_says_so() {
        let folder = tempfile::tempdir().unwrap();
        let log = folder.path().join("log");
        let mut tries = 0;
        let result = retry_once(&log, || {
            tries += 1;
            if tries == 1 { anyhow::bail!("no answer") } else { Ok(()) }
        });
        assert!(result.is_ok());
        assert_eq!(std::fs::read_to_string(&log).unwrap(), "no answer: retrying\n");
    }

    #[test]
    fn a_second_build_waits_for_the_first() {
        let folder = tempfile::tempdir().unwrap();
        let first = lock(folder.path(), &|_| ()).unwrap();
        let second = File::create(folder.path().join("lock")).unwrap();
        assert!(second.try_lock().is_err());
        drop(first);
        assert!(second.try_lock().is_ok());
    }
}
