//! What the rows of a product make of it. A column that the file lacks changes nothing, and no variant is removed. Errors point to
//! row and column.

mod items;

use super::{Column, Entry, Header, Row, cell, pointer};
use crate::edit;
use crate::http::values;
use shop_contract::api::product::{CatalogProduct, ProductChange, ProductStatus};
use shop_contract::problem::FieldError;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// More than a product may have variants and pictures.
const MAX_ROWS: usize = 200;
/// Any row of a product may have them.
const OF_THE_PRODUCT: [Column; 13] = [
    Column::Title,
    Column::Description,
    Column::Vendor,
    Column::Type,
    Column::Tags,
    Column::Published,
    Column::Status,
    Column::TaxCode,
    Column::RequiresShipping,
    Column::Categories,
    Column::Language,
    Column::Currency,
    Column::Version,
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
    /// Errors of the product itself point to it.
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

    /// `currency` is that of rows that name none; `slugs` are those of [`Self::categories`].
    pub fn product(
        &mut self,
        old: Option<&CatalogProduct>,
        currency: Option<&str>,
        slugs: Option<Vec<String>>,
    ) -> Result<CatalogProduct, Vec<FieldError>> {
        let named = self.value(Column::Currency).or(currency).map(str::to_ascii_uppercase);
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
            _ if old.is_none() && self.value(Column::Title).is_none() => {
                return refusal(Column::Handle, "is that of no product, and a new one needs a Title");
            }
            None if old.is_none() => {
                return refusal(Column::Currency, "is needed for a new product, here or as ?currency=");
            }
            Some(named) if named != product.currency => {
                return refusal(
                    Column::Currency,
                    &format!("is {named}, but the product's is {}", product.currency),
                );
            }
            _ => {}
        }
        set(&mut product.categories, slugs);
        let variants = product.variants.clone();
        self.describe(&mut product);
        self.items(&mut product, old.is_none());
        if !self.errors.is_empty() {
            return Err(std::mem::take(&mut self.errors));
        }
        let change = ProductChange {
            variants: Some(std::mem::replace(&mut product.variants, variants)),
            ..ProductChange::default()
        };
        let mut product = edit::change(product, change).map_err(|error| self.locate(error.errors))?;
        let items = edit::items(&product);
        edit::set_items(&mut product, items);
        Ok(product)
    }

    /// The version that was exported.
    pub fn version(&self) -> Option<&str> {
        self.value(Column::Version)
    }

    /// Slug and name of each that the rows give.
    pub fn categories(&self) -> Option<Vec<(String, String)>> {
        let listed = self.cell(Column::Categories).map(values::split);
        let names = listed.or_else(|| Some(vec![self.cell(Column::Type)?.to_owned()]))?;
        let names = names.into_iter().filter(|name| !name.is_empty());
        Some(names.take(MAX_ROWS).map(|name| (cell::slug(&name), name)).collect())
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

    /// The first that has a value in this column.
    fn row_with(&self, column: Column) -> &'a Row {
        self.rows
            .iter()
            .find(|row| row.get(column).is_some())
            .unwrap_or(self.main)
    }

    fn value(&self, column: Column) -> Option<&'a str> {
        self.row_with(column).get(column)
    }

    /// Empty if the field is to be emptied. Rows that lack the product's title or status are only some of its rows, and empty nothing.
    fn cell(&self, column: Column) -> Option<&'a str> {
        let has = |column| self.header.contains_key(&column);
        let is_whole = [Column::Title, Column::Status]
            .into_iter()
            .all(|it| !has(it) || self.value(it).is_some());
        self.value(column).or((is_whole && has(column)).then_some(""))
    }

    fn describe(&mut self, product: &mut CatalogProduct) {
        for column in OF_THE_PRODUCT {
            let first = self.row_with(column);
            let differs = |row: &&Row| {
                row.get(column)
                    .zip(first.get(column))
                    .is_some_and(|(one, other)| !one.eq_ignore_ascii_case(other))
            };
            if let Some(row) = self.rows.iter().find(differs) {
                self.refuse(
                    row,
                    column,
                    &format!("differs from row {}, which is of the same product", first.number),
                );
            }
        }
        let optional = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
        set(&mut product.name, self.value(Column::Title).map(str::to_owned));
        set(
            &mut product.language,
            self.value(Column::Language).map(str::to_ascii_lowercase),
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
        set(&mut product.attributes, self.cell(Column::Tags).map(cell::attributes));
        set(&mut product.status, self.status());
        set(&mut product.requires_shipping, self.boolean(Column::RequiresShipping));
        if self.cell(Column::Image).is_some() {
            product.image_urls = self.pictures(&product.image_urls);
        }
    }

    /// With positions, only those that the rows name change.
    fn pictures(&self, old: &[String]) -> Vec<String> {
        let old = old.iter().filter(|_| self.header.contains_key(&Column::ImagePosition));
        let (mut named, mut added) = (BTreeMap::new(), Vec::new());
        for row in self.rows {
            let position = row.get(Column::ImagePosition).and_then(|it| it.parse::<u32>().ok());
            match position.filter(|it| !named.contains_key(it)) {
                Some(position) => _ = named.insert(position, row.get(Column::Image)),
                None => added.push(row.get(Column::Image)),
            }
        }
        let all = BTreeMap::from_iter((1..).zip(old.map(|url| Some(url.as_str()))).chain(named));
        let mut seen = BTreeSet::new();
        all.into_values()
            .chain(added)
            .flatten()
            .filter(|url| seen.insert(*url))
            .map(str::to_owned)
            .collect()
    }

    fn status(&mut self) -> Option<ProductStatus> {
        let read = |text: &str| match &*text.to_ascii_lowercase() {
            "active" => Some(ProductStatus::Published),
            "archived" => Some(ProductStatus::Withdrawn),
            ours => ours.parse().ok(),
        };
        let status = self.parse(
            self.row_with(Column::Status),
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

    fn boolean(&mut self, column: Column) -> Option<bool> {
        self.parse(self.row_with(column), column, "must be TRUE or FALSE", cell::boolean)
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
