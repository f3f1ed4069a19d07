//! The section `spec.storefront`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const COLOR: &str = "^#[0-9A-Fa-f]{6}$";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Storefront {
    /// Default: that of this resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 60))]
    pub name: Option<String>,
    /// Of buttons and links, such as `"#1f5c4d"`. It is made darker where text would be hard to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = COLOR))]
    pub color: Option<String>,
    /// The same in dark mode; default: `color`, made lighter.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = COLOR))]
    pub dark_color: Option<String>,
    /// A square SVG, PNG or WebP as `data:image/svg+xml;base64,…`, in up to 16,000 characters; default: a shopping bag.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(max = 16000),
        regex(pattern = r"^data:image/(svg\+xml|png|webp);base64,[A-Za-z0-9+/]+=*$")
    )]
    pub logo: Option<String>,
    /// In which it sells (ISO 4217); default: EUR. Nothing is converted: a product needs a price in it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[A-Z]{3}$"))]
    pub currency: Option<String>,
    /// Of `en` and `de`. The first is for browsers that ask for none of them. Default: both.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), extend("items" = {"type": "string", "enum": Storefront::LANGUAGES}, "x-kubernetes-list-type" = "set"))]
    pub languages: Vec<String>,
    /// At most 8 for the foot of each page, such as terms, privacy policy and imprint; default: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub links: Vec<StorefrontLink>,
}

impl Storefront {
    /// As in `web/src/text`.
    pub const LANGUAGES: [&str; 2] = ["en", "de"];
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct StorefrontLink {
    /// What it is called.
    #[schemars(length(min = 1, max = 60))]
    pub title: String,
    /// It begins with `https://`, `mailto:` or `/`.
    #[schemars(length(max = 512), regex(pattern = r"^(https://|mailto:|/)\S*$"))]
    pub url: String,
}
