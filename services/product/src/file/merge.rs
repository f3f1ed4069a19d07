//! What the rows of a product make of it. A column that the file lacks changes nothing, and no variant is removed. Errors point to
//! row and column.

use super::{Column, Entry, Header, NO_OPTION, OPTIONS, Row, cell, pointer};
use crate::edit;
use crate::http::values;
use shop_contract::api::product::{CatalogProduct, ProductChange, ProductStatus, Variant};
use shop_contract::currency;
use shop_contract::problem::FieldError;
use std::collections::BTreeMap;
use uuid::Uuid;

/// More than a product may have variants and pictures.
const MAX_ROWS: usize = 200;
const AMOUNT: &str = "must be an amount such as 1234.50, with no more decimals than its currency has";
/// A row with none of these, and no option, is only a picture's.
const OF_AN_ITEM: [Column; 5] = [
    Column::Sku,
    Column::Price,
    Column::CompareAt,
    Column::Grams,
    Column::OtherPrices,
];
/// The fields of a product or a variant by their columns.
const FIELDS: [(&str, Column); 16] = [
    ("name", Column::Title),
    ("description", Column::Description),
    ("language", Column::Language),
    ("categories", Column::Categories),
    ("image_urls", Column::Image),
    ("brand", Column::Vendor),
    ("tax_class", Column::TaxCode),
    ("attributes", Column::Tags),
    ("currency", Column::Currency),
    ("sku", Column::Sku),
    ("weight_grams", Column::Grams),
    ("price_minor", Column::Price),
    ("compare_at_minor", Column::CompareAt),
    ("other_prices", Column::OtherPrices),
    ("options", Column::Option1Value),
    ("version", Column::Version),
];

pub struct Merge<'a> {
    header: &'a Header,
    rows: &'a [Row],
    /// Has the columns of the product itself.
    main: &'a Row,
    /// The row of each variant that has one, by its position; `None` is the product without variants.
    rows_of_items: BTreeMap<Option<usize>, usize>,
    errors: Vec<FieldError>,
}

impl<'a> Merge<'a> {
    pub fn new(header: &'a Header, entry: &'a Entry) -> Self {
        let titled = entry.rows.iter().find(|row| row.get(Column::Title).is_some());
        Self {
            header,
            rows: &entry.rows,
            main: titled.unwrap_or(&entry.rows[0]),
            rows_of_items: BTreeMap::new(),
            errors: Vec::new(),
        }
    }

    /// `currency` is that of rows that name none.
    pub fn product(
        &mut self,
        old: Option<&CatalogProduct>,
        currency: Option<&str>,
    ) -> Result<CatalogProduct, Vec<FieldError>> {
        let named = self
            .main
            .get(Column::Currency)
            .or(currency)
            .map(str::to_ascii_uppercase);
        let mut product = old.cloned().unwrap_or_else(|| CatalogProduct {
            id: Uuid::now_v7(),
            language: "en".to_owned(),
            requires_shipping: true,
            currency: named.clone().unwrap_or_default(),
            version: 1,
            ..CatalogProduct::default()
        });
        let refusal = |column, detail: &str| Err(vec![self.error(self.main, column, detail)]);
        match named {
            _ if self.rows.len() > MAX_ROWS => {
                return refusal(Column::Handle, &format!("is in more than {MAX_ROWS} rows"));
            }
            None if old.is_none() && self.main.get(Column::Title).is_some() => {
                return refusal(Column::Currency, "is needed for a new product, here or as ?currency=");
            }
            _ if old.is_none() && self.main.get(Column::Title).is_none() => {
                return refusal(Column::Handle, "is that of no product, and a new one needs a Title");
            }
            Some(named) if named != product.currency => {
                return refusal(
                    Column::Currency,
                    &format!("is {named}, but the product's is {}", product.currency),
                );
            }
            _ => {}
        }
        let before = product.clone();
        self.describe(&mut product);
        self.price(&mut product, old.is_none());
        if !self.errors.is_empty() {
            return Err(std::mem::take(&mut self.errors));
        }
        let change = ProductChange {
            variants: Some(std::mem::replace(&mut product.variants, before.variants)),
            ..ProductChange::default()
        };
        let mut product = edit::change(product, change).map_err(|error| self.locate(error.errors))?;
        let items = edit::items(&product);
        edit::set_items(&mut product, items);
        Ok(product)
    }

    /// The version that was exported.
    pub fn version(&self) -> Option<&str> {
        self.main.get(Column::Version)
    }

    /// Slug and name of each that the rows give.
    pub fn categories(&self) -> Option<Vec<(String, String)>> {
        let listed = self.cell(Column::Categories).map(values::split);
        let names = listed.or_else(|| Some(vec![self.cell(Column::Type)?.to_owned()]))?;
        let names = names.into_iter().filter(|name| !name.is_empty());
        Some(names.map(|name| (cell::slug(&name), name)).collect())
    }

    /// From pointers into a product to pointers into the file.
    pub fn locate(&self, errors: Vec<FieldError>) -> Vec<FieldError> {
        let locate = |error: FieldError| {
            let (item, field) = match Vec::from_iter(error.pointer.split('/').skip(1))[..] {
                ["variants", index, field, ..] => (index.parse().ok(), field),
                [field, ..] => (None, field),
                [] => (None, ""),
            };
            let column = FIELDS.iter().find(|(name, _)| *name == field);
            let (column, detail) = match column.map(|(_, column)| *column) {
                Some(Column::Categories) if !self.header.contains_key(&Column::Categories) => {
                    (Column::Type, error.detail)
                }
                Some(column) => (column, error.detail),
                None => (Column::Handle, format!("{field} {}", error.detail).trim().to_owned()),
            };
            let row = self.rows_of_items.get(&item).unwrap_or(&self.main.number);
            FieldError::new(pointer(self.header, *row, column), detail)
        };
        errors.into_iter().map(locate).collect()
    }

    /// Of the product itself. `None` where the file lacks the column, or has only rows of variants.
    fn cell(&self, column: Column) -> Option<&'a str> {
        let has_main = self.main.get(Column::Title).is_some() || !self.header.contains_key(&Column::Title);
        (has_main && self.header.contains_key(&column)).then(|| self.main.get(column).unwrap_or_default())
    }

    fn describe(&mut self, product: &mut CatalogProduct) {
        let (main, rows) = (self.main, self.rows);
        let is_another = |row: &&Row| {
            row.get(Column::Title)
                .is_some_and(|it| Some(it) != main.get(Column::Title))
        };
        if let Some(row) = rows.iter().find(is_another) {
            self.refuse(
                row,
                Column::Title,
                &format!("differs from row {}, which has the same handle", main.number),
            );
        }
        let optional = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
        set(&mut product.name, main.get(Column::Title).map(str::to_owned));
        set(
            &mut product.language,
            main.get(Column::Language).map(str::to_ascii_lowercase),
        );
        set(
            &mut product.description,
            self.cell(Column::Description).map(cell::text_of_html),
        );
        set(&mut product.brand, self.cell(Column::Vendor).map(optional));
        set(
            &mut product.tax_class,
            self.cell(Column::TaxCode).map(|it| optional(&cell::slug(it))),
        );
        set(
            &mut product.categories,
            self.categories()
                .map(|all| all.into_iter().map(|(slug, _)| slug).collect()),
        );
        set(&mut product.attributes, self.attributes());
        set(&mut product.status, self.status());
        set(&mut product.requires_shipping, self.boolean(Column::RequiresShipping));
        let mut pictures = Vec::from_iter(rows.iter().filter(|row| row.get(Column::Image).is_some()));
        pictures.sort_by_key(|row| {
            row.get(Column::ImagePosition)
                .and_then(|it| it.parse().ok())
                .unwrap_or(u32::MAX)
        });
        let urls = pictures
            .iter()
            .filter_map(|row| row.get(Column::Image))
            .map(str::to_owned);
        set(
            &mut product.image_urls,
            self.cell(Column::Image).map(|_| urls.collect()),
        );
    }

    /// From tags such as `colour:red`.
    fn attributes(&mut self) -> Option<BTreeMap<String, String>> {
        let (tags, mut attributes) = (values::split(self.cell(Column::Tags)?), BTreeMap::new());
        for (key, value) in tags.iter().filter_map(|tag| tag.split_once(':')) {
            if attributes.insert(cell::key(key), value.trim().to_owned()).is_some() {
                self.refuse(self.main, Column::Tags, "gives an attribute two values");
                break;
            }
        }
        Some(attributes)
    }

    fn status(&mut self) -> Option<ProductStatus> {
        let read = |text: &str| match &*text.to_ascii_lowercase() {
            "active" => Some(ProductStatus::Published),
            "archived" => Some(ProductStatus::Withdrawn),
            ours => ours.parse().ok(),
        };
        let status = self.parse(
            self.main,
            Column::Status,
            "must be active, draft, unlisted or archived",
            read,
        );
        match (status, self.boolean(Column::Published)) {
            (None | Some(ProductStatus::Published), Some(false)) => Some(ProductStatus::Draft),
            (None, Some(true)) => Some(ProductStatus::Published),
            _ => status,
        }
    }

    fn price(&mut self, product: &mut CatalogProduct, is_new: bool) {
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
            let has_sku = |it: &Variant| it.sku.is_some() && it.sku.as_deref() == row.get(Column::Sku);
            let variants = &mut product.variants;
            let known = variants
                .iter()
                .position(has_sku)
                .or_else(|| variants.iter().position(|it| it.options == options));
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
            let name = row
                .get(name_column)
                .or_else(|| self.rows.iter().find_map(|row| row.get(name_column)));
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
        // As in the API, a sale ends with the next price that comes without it.
        if has(Column::CompareAt) || price != item.price_minor {
            let regular = self.parse(row, Column::CompareAt, AMOUNT, amount);
            item.compare_at_minor = regular.filter(|regular| ![0, price].contains(regular));
        }
        item.price_minor = price;
        set(
            &mut item.sku,
            has(Column::Sku).then(|| row.get(Column::Sku).map(str::to_owned)),
        );
        let grams = |text: &str| {
            text.parse::<f64>()
                .ok()
                .filter(|it| it.is_finite())
                .map(|it| it.round() as i32)
        };
        let grams = self.parse(row, Column::Grams, "must be a number", grams);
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

    fn boolean(&mut self, column: Column) -> Option<bool> {
        self.parse(self.main, column, "must be TRUE or FALSE", cell::boolean)
    }

    /// `None` for an empty cell too.
    fn parse<T>(&mut self, row: &Row, column: Column, rule: &str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
        let value = read(row.get(column)?);
        if value.is_none() {
            self.refuse(row, column, rule);
        }
        value
    }

    fn refuse(&mut self, row: &Row, column: Column, detail: &str) {
        self.errors.push(self.error(row, column, detail));
    }

    fn error(&self, row: &Row, column: Column, detail: &str) -> FieldError {
        FieldError::new(pointer(self.header, row.number, column), detail)
    }
}

fn set<T>(field: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *field = value;
    }
}
