//! One side of a comparison: the images that replace the demo's own, and the patch of the spec that selects them.

use std::collections::BTreeMap;

use serde_json::{Value, json};

const SERVER: &str = "server";
/// The images whose override is `spec.NAME.image`.
const SECTIONS: [&str; 4] = ["gateway", "postgres", "redis", "rabbitmq"];

/// Image references, by their name in the chart. The default replaces nothing.
#[derive(Clone, Debug, Default)]
pub struct Images(BTreeMap<String, String>);

impl Images {
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut images = BTreeMap::new();
        if text == "current" {
            return Ok(Self(images));
        }
        for entry in text.split(',') {
            let (name, image) = entry.split_once('=').unwrap_or((SERVER, entry));
            if name != SERVER && !SECTIONS.contains(&name) {
                return Err(format!("unknown image `{name}`: use {SERVER}, {}", SECTIONS.join(", ")));
            }
            if image.is_empty() || images.insert(name.to_owned(), image.to_owned()).is_some() {
                return Err(format!("`{text}` must name exactly one image for `{name}`"));
            }
        }
        Ok(Self(images))
    }

    /// A JSON merge patch that selects these images. Every other image becomes what it is in the ShopDeployment `original`.
    pub fn patch(&self, original: &Value) -> Value {
        let section = |name: &str, original: &Value| match self.0.get(name) {
            Some(image) => json!({"image": image}),
            None if original.is_null() => Value::Null,
            None => json!({"image": original["image"]}),
        };
        let mut spec = json!({"services": {}});
        for name in SECTIONS {
            spec[name] = section(name, &original["spec"][name]);
        }
        let components = original["status"]["components"].as_array().into_iter().flatten();
        for service in components.filter_map(|component| component["name"].as_str()?.strip_prefix("service/")) {
            let settings = &original["spec"]["services"][service];
            // Only a custom service has a port in the spec.
            if settings["port"].is_null() {
                spec["services"][service] = section(SERVER, settings);
            }
        }
        json!({"spec": spec})
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_replaces_the_named_images_and_restores_the_others() {
        let components =
            ["redis", "service/order", "service/user", "service/reviews"].map(|name| json!({"name": name}));
        let shop = json!({
            "spec": {
                "gateway": {"nodePort": 30080},
                "redis": {"image": "own"},
                "services": {"user": {"replicas": 3}, "reviews": {"image": "reviews", "port": 3000}},
            },
            "status": {"components": components},
        });
        let patch = |text: &str| Images::parse(text).unwrap().patch(&shop)["spec"].clone();
        let replaced = patch("registry:5000/server:2,gateway=g");
        let server = json!({"image": "registry:5000/server:2"});
        assert_eq!(replaced["services"], json!({"order": server, "user": server}));
        assert_eq!(replaced["gateway"], json!({"image": "g"}));
        let restored = json!({
            "gateway": {"image": null}, "postgres": null, "redis": {"image": "own"}, "rabbitmq": null,
            "services": {"order": null, "user": {"image": null}},
        });
        assert_eq!(patch("current"), restored);
        for bad in ["", "gateway=", "kafka=k", "a,b"] {
            assert!(Images::parse(bad).is_err(), "{bad}");
        }
    }
}
