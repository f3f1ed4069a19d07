//! The images of a release: built for each architecture, signed, scanned, and joined in an index if there are several.

use std::collections::BTreeMap;

use anyhow::Result;

use super::signing::Signer;
use super::{Job, sbom};
use crate::images::{Request, push_index, wanted_names};
use crate::verbs::images;

/// Returns the reference of each image, with its digest.
pub(super) fn publish(job: &Job<'_>, signer: &Signer<'_>, say: &dyn Fn(&str)) -> Result<BTreeMap<String, String>> {
    let mut members = BTreeMap::<String, Vec<String>>::new();
    for &architecture in &job.architectures {
        let (place, say) = (job.place.for_architecture(architecture), |text: &str| {
            say(&format!("{architecture}: {text}"))
        });
        // The build itself asks the registry without credentials, and would overwrite the tags of earlier releases.
        let build = |skipped: &[&str]| images::build(&place, Some(job.registry), skipped, &say);
        let references = build(&Vec::from_iter(wanted_names()))?.references;
        let published = references.iter().filter(|(_, reference)| signer.pin(reference).is_ok());
        for (name, reference) in build(&Vec::from_iter(published.map(|(name, _)| name.as_str())))?.references {
            say(&format!("signing and scanning the image {name}"));
            let reference = signer.pin(&reference)?;
            signer.sign(&reference)?;
            let suffix = (job.architectures.len() > 1).then(|| format!("-{architecture}"));
            sbom::of_image(
                job,
                &format!("{name}{}", suffix.unwrap_or_default()),
                architecture,
                &reference,
            )?;
            members.entry(name).or_default().push(reference);
        }
    }
    let request = Request {
        place: job.place,
        registry: Some(job.registry),
        skipped: &[],
        plain_http: job.plain_http,
        log: &job.log,
        progress: say,
    };
    let join = |(name, members): (String, Vec<String>)| {
        if let [only] = &members[..] {
            return Ok((name, only.clone()));
        }
        say(&format!("pushing the index of {name}"));
        let index = signer.pin(&push_index(&request, &name, &members)?)?;
        signer.sign(&index)?;
        Ok((name, index))
    };
    members.into_iter().map(join).collect()
}
