//! The section `spec.storefront`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const COLOR: &str = "^#[0-9A-Fa-f]{6}$";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Storefront {
    /// The display name of the shop, with at most 60 characters. Defaults to the name of the ShopDeployment.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 60))]
    pub name: Option<String>,
    /// The color of buttons and links as a hexadecimal RGB value, such as `"#1f5c4d"`. It is darkened where text would
    /// otherwise be hard to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = COLOR))]
    pub color: Option<String>,
    /// The color of buttons and links in dark mode. Defaults to a lighter shade of `color`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = COLOR))]
    pub dark_color: Option<String>,
    /// The logo, as a square SVG, PNG or WebP image in a data URL such as `data:image/svg+xml;base64,…`. The URL can
    /// have at most 16,000 characters. Defaults to a shopping bag icon.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(max = 16000),
        regex(pattern = r"^data:image/(svg\+xml|png|webp);base64,[A-Za-z0-9+/]+=*$")
    )]
    pub logo: Option<String>,
    /// The ISO 4217 code of the currency in which the storefront sells. Prices are not converted, so each product needs
    /// a price in this currency. Defaults to `EUR`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[A-Z]{3}$"))]
    pub currency: Option<String>,
    /// The languages that the storefront offers, out of `en` and `de`. The first is used when a browser requests none
    /// of them. Defaults to both.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), extend("items" = {"type": "string", "enum": Storefront::LANGUAGES}, "x-kubernetes-list-type" = "set"))]
    pub languages: Vec<String>,
    /// Up to 8 links for the footer of every page, such as the terms, privacy policy and legal notice. There are none
    /// by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub links: Vec<StorefrontLink>,
}

impl Storefront {
    /// As in `web/src/text`.
    pub const LANGUAGES: [&str; 2] = ["en", "de"];
}

/// A link in the footer of the storefront.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct StorefrontLink {
    /// The text of the link, with at most 60 characters.
    #[schemars(length(min = 1, max = 60))]
    pub title: String,
    /// The target of the link. It must start with `https://`, `mailto:` or `/`.
    #[schemars(length(max = 512), regex(pattern = r"^(https://|mailto:|/)\S*$"))]
    pub url: String,
}
