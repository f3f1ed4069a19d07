//! Validates the bodies of requests. In: a body that could be parsed. Out: every field that breaks a rule, with a pointer to
//! it. Pure.

use shop_contract::api::product::{NewCategory, NewImage, NewPrice, NewProduct, ProductChange};
use shop_contract::problem::FieldError;
use std::collections::BTreeMap;

// The most of each, in characters.
const MAX_NAME_LENGTH: usize = 200;
const MAX_DESCRIPTION_LENGTH: usize = 5_000;
const MAX_BRAND_LENGTH: usize = 80;
const MAX_SLUG_LENGTH: usize = 60;
const MAX_ATTRIBUTE_KEY_LENGTH: usize = 40;
const MAX_ATTRIBUTE_VALUE_LENGTH: usize = 100;
const MAX_ATTRIBUTES: usize = 30;
/// In minor units.
const MAX_PRICE: i64 = 100_000_000;
const IMAGE_BYTES: u64 = 10 * 1024 * 1024;
const IMAGE_TYPES: [&str; 4] = ["image/jpeg", "image/png", "image/webp", "image/avif"];

#[derive(Default)]
struct Problems(Vec<FieldError>);

pub fn new_product(new: &NewProduct) -> Vec<FieldError> {
    let mut problems = Problems::default();
    problems.line("/name", &new.name, MAX_NAME_LENGTH);
    problems.text("/description", &new.description, MAX_DESCRIPTION_LENGTH);
    problems.optional(new.category.as_deref(), new.brand.as_deref());
    problems.attributes(&new.attributes);
    problems.price(new.price_minor, &new.currency);
    problems.0
}

pub fn product_change(change: &ProductChange) -> Vec<FieldError> {
    let ProductChange {
        name,
        description,
        category,
        brand,
        attributes,
        published,
    } = change;
    let mut problems = Problems::default();
    let texts = [name, description, category, brand];
    if texts.iter().all(|text| text.is_none()) && attributes.is_none() && published.is_none() {
        problems.add("", "must say what to change".to_owned());
    }
    if let Some(name) = name {
        problems.line("/name", name, MAX_NAME_LENGTH);
    }
    if let Some(description) = description {
        problems.text("/description", description, MAX_DESCRIPTION_LENGTH);
    }
    problems.optional(category.as_deref(), brand.as_deref());
    if let Some(attributes) = attributes {
        problems.attributes(attributes);
    }
    problems.0
}

pub fn new_price(price: &NewPrice) -> Vec<FieldError> {
    let mut problems = Problems::default();
    problems.price(price.price_minor, &price.currency);
    problems.0
}

pub fn new_category(new: &NewCategory) -> Vec<FieldError> {
    let mut problems = Problems::default();
    problems.line("/name", &new.name, MAX_BRAND_LENGTH);
    if let Some(parent) = &new.parent {
        problems.slug("/parent", parent);
    }
    problems.0
}

pub fn new_image(image: &NewImage) -> Vec<FieldError> {
    let mut problems = Problems::default();
    if !IMAGE_TYPES.contains(&image.content_type.as_str()) {
        problems.add("/content_type", format!("must be one of {}", IMAGE_TYPES.join(", ")));
    }
    if !(1..=IMAGE_BYTES).contains(&image.bytes) {
        problems.add("/bytes", format!("must be between 1 and {IMAGE_BYTES}"));
    }
    problems.0
}

/// Words of lower-case letters and digits, joined by single hyphens.
pub fn is_slug(text: &str) -> bool {
    let word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
    };
    text.len() <= MAX_SLUG_LENGTH && text.split('-').all(word)
}

/// Letters, digits and underscores, as the keys of attributes are.
pub fn is_attribute_key(text: &str) -> bool {
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    (1..=MAX_ATTRIBUTE_KEY_LENGTH).contains(&text.len())
        && text.starts_with(|first: char| first.is_ascii_lowercase())
        && text.bytes().all(plain)
}

impl Problems {
    fn add(&mut self, pointer: &str, detail: String) {
        self.0.push(FieldError::new(pointer, detail));
    }

    /// One line, not empty.
    fn line(&mut self, pointer: &str, text: &str, max: usize) {
        let length = text.chars().count();
        if text.trim().is_empty() || length > max || text.chars().any(char::is_control) {
            self.add(pointer, format!("must be 1 to {max} characters on one line"));
        }
    }

    /// Any number of lines.
    fn text(&mut self, pointer: &str, text: &str, max: usize) {
        let control = |letter: char| letter.is_control() && letter != '\n' && letter != '\t';
        if text.chars().count() > max || text.chars().any(control) {
            self.add(
                pointer,
                format!("must be at most {max} characters, none of them a control character"),
            );
        }
    }

    fn slug(&mut self, pointer: &str, text: &str) {
        if !is_slug(text) {
            self.add(
                pointer,
                format!("must be at most {MAX_SLUG_LENGTH} lower-case letters, digits and hyphens"),
            );
        }
    }

    fn optional(&mut self, category: Option<&str>, brand: Option<&str>) {
        if let Some(category) = category {
            self.slug("/category", category);
        }
        if let Some(brand) = brand {
            self.line("/brand", brand, MAX_BRAND_LENGTH);
        }
    }

    fn attributes(&mut self, attributes: &BTreeMap<String, String>) {
        if attributes.len() > MAX_ATTRIBUTES {
            self.add("/attributes", format!("must be at most {MAX_ATTRIBUTES}"));
        }
        for (key, value) in attributes.iter().take(MAX_ATTRIBUTES) {
            let pointer = format!("/attributes/{}", key.replace('~', "~0").replace('/', "~1"));
            if !is_attribute_key(key) {
                let detail = format!(
                    "the key must be at most {MAX_ATTRIBUTE_KEY_LENGTH} of a-z, 0-9 and _, beginning with a letter"
                );
                self.add(&pointer, detail);
            } else {
                self.line(&pointer, value, MAX_ATTRIBUTE_VALUE_LENGTH);
            }
        }
    }

    fn price(&mut self, price_minor: i64, currency: &str) {
        if !(0..=MAX_PRICE).contains(&price_minor) {
            self.add("/price_minor", format!("must be between 0 and {MAX_PRICE}"));
        }
        if currency.len() != 3 || !currency.bytes().all(|byte| byte.is_ascii_uppercase()) {
            self.add("/currency", "must be three upper-case letters, such as EUR".to_owned());
        }
    }
}
