//! The steps of `./shop up` that are the same on the embedded cluster and on any other.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};

use crate::failure::{self, Failure};
use crate::kube::{self, Kube};
use crate::place::Place;
use crate::screen::{self, Screen, Step};
use crate::shop::demo::{self, Demo};
use crate::shop::{install, pictures, progress, test_order};
use crate::tools::{self, list, list::Tool};
use crate::user;
use crate::verbs::images;
use crate::wait::{self, Look};

/// Image references by name.
pub type References = BTreeMap<String, String>;

/// What `./shop env` puts on the PATH.
const PROGRAMS: [&str; 2] = ["kubectl-shop", "shop-operator"];
/// Longest wait for a shop on a busy machine.
pub const SHOP_LIMIT: Duration = Duration::from_secs(900);

/// Installs what is missing, and links kubectl and helm into `.shop/bin`. `meanwhile` names other work that has the CPUs.
pub fn tools(place: &Place, screen: &Screen<'_>, wanted: &[&Tool], meanwhile: Option<&str>) -> Result<()> {
    screen.step("tools", |step| {
        let say = |text: &str| match meanwhile {
            Some(other) => step.say(&format!("{other}; {text}")),
            None => step.say(text),
        };
        tools::ensure(place, wanted, &place.log("tools"), &say)?;
        for tool in list::CLIENTS {
            link(&tools::path(place, tool)?, &place.bin().join(tool.name))?;
        }
        let [kubernetes, helm] = [&list::KUBECTL, &list::HELM].map(|tool| tools::version(place, tool));
        Ok(((), format!("Kubernetes {}, Helm {}", kubernetes?, helm?)))
    })
}

/// Builds and pushes all images but the `skipped`.
pub fn images(place: &Place, step: &Step<'_>, registry: &str, skipped: &[&str]) -> Result<(References, String)> {
    let built = images::build(place, Some(registry), skipped, &|text| step.say(text))?;
    for name in PROGRAMS {
        let program = crate::images::program(place, name, &place.log("programs"))?;
        link(&program, &place.bin().join(name))?;
    }
    let count = built.references.len() - skipped.len();
    let text = format!("{count} images, {}", screen::size(built.bytes));
    Ok((built.references, text))
}

pub fn test_order(screen: &Screen<'_>, kube: &Kube, gateway: &str) -> Result<()> {
    screen.step("test order", |step| {
        step.say("placing the order");
        Ok(((), test_order::place(kube, gateway)?))
    })
}

pub fn pictures(place: &Place, screen: &Screen<'_>, kube: &Kube, gateway: &str) -> Result<()> {
    screen.step("pictures", |step| {
        step.say(&format!("uploading; the shop is available at {gateway}"));
        pictures::draw(place, kube, gateway, test_order::PRODUCTS)?;
        Ok(((), format!("for the newest {} products", test_order::PRODUCTS)))
    })
}

pub fn operator(place: &Place, screen: &Screen<'_>, kube: &Kube, images: &References) -> Result<()> {
    screen.step("operator", |step| {
        step.say("helm");
        Ok(((), install::ensure(place, kube, images)?))
    })
}

/// Applies the demo shop and waits until it runs as the spec says.
pub fn shop(place: &Place, screen: &Screen<'_>, kube: &Kube, images: &References, demo: Demo) -> Result<()> {
    screen.step("shop", |step| {
        let generation = || Ok::<_, anyhow::Error>(demo::get(kube)?.map(|shop| shop["metadata"]["generation"].clone()));
        let before = generation()?;
        demo::apply(place, kube, demo)?;
        let has_changed = before.is_some() && before != generation()?;
        let look = || {
            let shop = demo::get(kube)?.context("the ShopDeployment no longer exists")?;
            let line = progress::line(&shop);
            step.say(&line);
            if !progress::is_ready(&shop)
                || !demo::OPTIONAL
                    .iter()
                    .all(|name| progress::is_ready_or_absent(&shop, name))
            {
                return Ok(Look::NotYet(line));
            }
            // A shop goes on serving while its pods are replaced after a change of images.
            let old = progress::with_old_images(&demo::pods(kube)?, images);
            if old > 0 {
                let line = format!("{old} pods still run the previous images");
                step.say(&line);
                return Ok(Look::NotYet(line));
            }
            // An edit, such as the one that adds the bucket for pictures, also replaces pods.
            if has_changed && let Some(rollout) = progress::rollout(&shop) {
                step.say(&rollout);
                return Ok(Look::NotYet(rollout));
            }
            Ok(Look::Ready(line))
        };
        let line = wait::until("the shop", SHOP_LIMIT, Duration::from_secs(1), look).map_err(|error| {
            let mut told = Failure::new(format!(
                "shop {} is not Ready after {} minutes",
                demo::NAME,
                SHOP_LIMIT.as_secs() / 60
            ));
            told.details = demo::get(kube)
                .ok()
                .flatten()
                .map(|shop| progress::problems(&shop))
                .unwrap_or_default();
            told.details
                .extend(kube::pod_problems(kube, demo::NAMESPACE).unwrap_or_default());
            told.details.extend(failure::explain(&error, 0));
            told.way_out("see kubectl describe shop demo, or run ./shop up again to keep waiting")
        })?;
        Ok(((), line))
    })
}

/// A link that always points at the present version.
fn link(target: &Path, name: &Path) -> Result<()> {
    if std::fs::read_link(name).is_ok_and(|now| now == target) {
        return Ok(());
    }
    let folder = name.parent().context("a link lies in a folder")?;
    user::make_folder(folder)?;
    let _ = std::fs::remove_file(name);
    std::os::unix::fs::symlink(target, name).with_context(|| format!("cannot link {}", name.display()))
}
