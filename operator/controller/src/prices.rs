//! The price list. Its file can change at any time, so it is read periodically and not in each reconcile.

use crate::context::Context;
use shop_plan::capacity::Prices;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

/// The list as it was last read, or what is wrong with it.
pub struct PriceList(Mutex<Result<Prices, String>>);

impl PriceList {
    pub fn new(file: Option<&Path>) -> Self {
        Self(Mutex::new(read_prices(file)))
    }

    pub fn get(&self) -> Result<Prices, String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Without a file, the chart's default.
pub fn read_prices(file: Option<&Path>) -> Result<Prices, String> {
    let Some(file) = file else { return Prices::built_in() };
    let text = std::fs::read_to_string(file);
    Prices::parse(&text.map_err(|error| format!("the price list {} cannot be read: {error}", file.display()))?)
}

/// Reads the file again, and reconciles all shops if the list has changed.
pub fn refresh(context: &Context) {
    let prices = read_prices(context.settings.prices.as_deref());
    if prices != context.prices.get() {
        *context.prices.0.lock().unwrap_or_else(PoisonError::into_inner) = prices;
        for key in context.memory.keys() {
            context.queue.wake_now(key);
        }
    }
}
