//! The rules of an order's lines that need no catalogue. Pure.

use shop_contract::api::OrderLine;
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_contract::problem::FieldError;
use std::collections::HashSet;
use uuid::Uuid;

/// Of an order, and of a cart.
pub const MAX_LINES: usize = 50;
const MAX_QUANTITY: u32 = 99;

/// Every invalid field.
pub fn validate(lines: &[OrderLine], synthetic: bool) -> Vec<FieldError> {
    let mut errors = Vec::new();
    if !(1..=MAX_LINES).contains(&lines.len()) {
        errors.push(FieldError::new("/lines", format!("must have 1 to {MAX_LINES} entries")));
    }
    let mut products = HashSet::new();
    for (index, line) in lines.iter().take(MAX_LINES).enumerate() {
        let pointer = format!("/lines/{index}/product_id");
        errors.extend(validate_quantity(&format!("/lines/{index}/quantity"), line.quantity));
        if !products.insert(line.product_id) {
            let detail = "is in an earlier line too: add the quantities";
            errors.push(FieldError::new(&pointer, detail));
        }
        if line.product_id == SYNTHETIC_PRODUCT && !synthetic {
            errors.push(FieldError::new(&pointer, no_product(line.product_id)));
        }
    }
    errors
}

pub fn validate_quantity(pointer: &str, quantity: u32) -> Option<FieldError> {
    let valid = (1..=MAX_QUANTITY).contains(&quantity);
    (!valid).then(|| FieldError::new(pointer, format!("is {quantity}: must be between 1 and {MAX_QUANTITY}")))
}

pub fn no_product(id: Uuid) -> String {
    format!("there is no product {id}")
}

/// For the parameter `ids`.
pub fn ids(lines: &[OrderLine]) -> String {
    Vec::from_iter(lines.iter().map(|line| line.product_id.to_string())).join(",")
}
