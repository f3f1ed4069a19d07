//! The rows of what is priced and stocked: of variants, or of a product that has none.

use super::{Merge, set};
use crate::edit;
use crate::file::{Column, NO_OPTION, OPTIONS, Row, cell, pointer};
use shop_contract::api::product::{CatalogProduct, Variant};
use shop_contract::currency;
use shop_contract::problem::FieldError;
use std::collections::BTreeMap;

const AMOUNT: &str = "must be an amount such as 1234.50, with no more decimals than its currency has";
/// A row with none of these, and no option, is only a picture's.
const OF_AN_ITEM: [Column; 5] = [
    Column::Sku,
    Column::Price,
    Column::CompareAt,
    Column::Grams,
    Column::OtherPrices,
];

impl<'a> Merge<'a> {
    pub(super) fn items(&mut self, product: &mut CatalogProduct, is_new: bool) {
        let is_item = |row: &&Row| {
            OF_AN_ITEM
                .iter()
                .chain([&Column::Option1Value])
                .any(|it| row.get(*it).is_some())
        };
        let mut rows = Vec::from_iter(self.rows.iter().filter(is_item));
        if rows.is_empty() && product.variants.is_empty() {
            rows.push(self.main);
        }
        for row in rows {
            let options = self.options(row);
            let has_sku = |it: &Variant, row: &Row| it.sku.is_some() && it.sku.as_deref() == row.get(Column::Sku);
            let has_options = |it: &Variant| it.options == options && !self.rows.iter().any(|other| has_sku(it, other));
            let variants = &product.variants;
            let known = variants
                .iter()
                .position(|it| has_sku(it, row))
                .or_else(|| variants.iter().position(has_options));
            let position = known.or((!options.is_empty()).then_some(variants.len()));
            let earlier = self.rows_of_items.insert(position, row.number);
            if let Some(earlier) = earlier {
                self.refuse(
                    row,
                    Column::Option1Value,
                    &format!("must tell this variant from that of row {earlier}"),
                );
                continue;
            }
            if row.get(Column::Price).is_none() && known.is_none() && (is_new || position.is_some()) {
                self.refuse(row, Column::Price, "is needed");
            }
            let Some(position) = position else {
                let item = self.item(row, edit::itself(product), product);
                (product.sku, product.weight_grams) = (item.sku.clone(), item.weight_grams.unwrap_or_default());
                if product.variants.is_empty() {
                    edit::set_items(product, vec![item]);
                }
                continue;
            };
            let mut variant = self.item(
                row,
                product.variants.get(position).cloned().unwrap_or_default(),
                product,
            );
            set(&mut variant.options, Some(options).filter(|it| !it.is_empty()));
            product
                .variants
                .splice(position..position + usize::from(known.is_some()), [variant]);
        }
        if !product.variants.is_empty() {
            product.sku = None;
            if let Some(row) = self.rows_of_items.get(&None) {
                let detail = "is needed, or a variant's SKU: the product has variants";
                self.errors.push(FieldError::new(
                    pointer(self.header, *row, Column::Option1Value),
                    detail,
                ));
            }
        }
    }

    /// Only the first row needs their names.
    fn options(&mut self, row: &'a Row) -> BTreeMap<String, String> {
        let mut options = BTreeMap::new();
        for (name_column, value) in OPTIONS {
            let name = row.get(name_column).or(self.value(name_column));
            match (name, row.get(value)) {
                (_, None) => {}
                (name, Some(value)) if (name.unwrap_or(NO_OPTION.0), value) == NO_OPTION => {}
                (Some(name), Some(value)) if !options.contains_key(&cell::key(name)) => {
                    options.insert(cell::key(name), value.to_owned());
                }
                _ => self.refuse(row, name_column, "is needed, and must differ from the other options"),
            }
        }
        options
    }

    fn item(&mut self, row: &'a Row, mut item: Variant, product: &CatalogProduct) -> Variant {
        let header = self.header;
        let has = |column| header.contains_key(&column);
        let amount = |text: &str| currency::parse(text, &product.currency);
        let price = self
            .parse(row, Column::Price, AMOUNT, amount)
            .unwrap_or(item.price_minor);
        item.compare_at_minor = match has(Column::CompareAt) {
            true => self
                .parse(row, Column::CompareAt, AMOUNT, amount)
                .filter(|regular| ![0, price].contains(regular)),
            false => item.compare_at_minor.filter(|regular| *regular > price),
        };
        item.price_minor = price;
        set(
            &mut item.sku,
            has(Column::Sku).then(|| row.get(Column::Sku).map(str::to_owned)),
        );
        let grams = self.parse(
            row,
            Column::Grams,
            "must be a number, without separators of thousands",
            cell::grams,
        );
        if grams.is_some_and(|grams| grams != item.weight_grams.unwrap_or(product.weight_grams)) {
            item.weight_grams = grams;
        }
        let other = |text: &str| {
            let (amount, code) = text.trim().split_once(' ')?;
            Some((code.to_owned(), currency::parse(amount, code)?))
        };
        let rule = "must be as in `29.00 USD; 3200 JPY`";
        let others = self.parse(row, Column::OtherPrices, rule, |text| {
            text.split(';').map(other).collect()
        });
        set(
            &mut item.other_prices,
            has(Column::OtherPrices).then(|| others.unwrap_or_default()),
        );
        item
    }
}
