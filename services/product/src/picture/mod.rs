//! Pictures: what their files are called, how they are made, and the bucket that holds them. See docs/decisions/pictures.md.

pub mod bucket;
mod identity;
pub mod render;

use shop_contract::api::picture::PICTURES;

/// Of the longer side, in pixels; largest first.
pub const SIZES: [u32; 4] = [1600, 800, 400, 200];
/// Extension and content type.
pub const FORMATS: [(&str, &str); 2] = [("jpg", "image/jpeg"), ("webp", "image/webp")];
/// Hexadecimal digits of the upload's SHA-256.
pub const NAME_LENGTH: usize = 32;
/// The file that stands for all in `image_urls`.
const USUAL: &str = "800.jpg";

/// Those of one picture, each with its content type.
pub fn files() -> impl Iterator<Item = (String, &'static str)> {
    SIZES
        .into_iter()
        .flat_map(|size| FORMATS.map(|(extension, kind)| (format!("{size}.{extension}"), kind)))
}

pub fn url(name: &str) -> String {
    format!("{PICTURES}/{name}/{USUAL}")
}

/// The inverse of [`url`].
pub fn name_in(url: &str) -> Option<&str> {
    let (name, file) = url.strip_prefix(PICTURES)?.strip_prefix('/')?.split_once('/')?;
    (is_name(name) && file == USUAL).then_some(name)
}

pub fn is_name(text: &str) -> bool {
    text.len() == NAME_LENGTH && text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
}
