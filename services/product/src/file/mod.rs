//! The CSV file of products, laid out as Shopify's: a row for each variant or picture, held together by a handle. Pure.
//! See docs/import.md.

mod cell;
mod merge;
mod read;
mod write;

pub use merge::Merge;
pub use read::read;
pub use write::{header, rows};

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Column {
    Title,
    Handle,
    Description,
    Vendor,
    Type,
    Tags,
    Published,
    Status,
    Sku,
    Option1Name,
    Option1Value,
    Option2Name,
    Option2Value,
    Option3Name,
    Option3Value,
    Price,
    CompareAt,
    TaxCode,
    Grams,
    RequiresShipping,
    Image,
    ImagePosition,
    Categories,
    Language,
    Currency,
    OtherPrices,
    Version,
    StockId,
}

/// In the order of an export. The first name is that of Shopify's template (help.shopify.com/csv/product_template.csv), the others
/// are of its older files. From `Categories` on they are this shop's own.
const NAMES: [(Column, &[&str]); 28] = [
    (Column::Title, &["Title"]),
    (Column::Handle, &["URL handle", "Handle"]),
    (Column::Description, &["Description", "Body (HTML)"]),
    (Column::Vendor, &["Vendor"]),
    (Column::Type, &["Type"]),
    (Column::Tags, &["Tags"]),
    (Column::Published, &["Published on online store", "Published"]),
    (Column::Status, &["Status"]),
    (Column::Sku, &["SKU", "Variant SKU"]),
    (Column::Option1Name, &["Option1 name"]),
    (Column::Option1Value, &["Option1 value"]),
    (Column::Option2Name, &["Option2 name"]),
    (Column::Option2Value, &["Option2 value"]),
    (Column::Option3Name, &["Option3 name"]),
    (Column::Option3Value, &["Option3 value"]),
    (Column::Price, &["Price", "Variant Price"]),
    (
        Column::CompareAt,
        &[
            "Compare-at price",
            "Variant Compare At Price",
            "Variant Compare-at Price",
        ],
    ),
    (Column::TaxCode, &["Tax code", "Variant Tax Code"]),
    (Column::Grams, &["Weight value (grams)", "Variant Grams"]),
    (
        Column::RequiresShipping,
        &["Requires shipping", "Variant Requires Shipping"],
    ),
    (Column::Image, &["Product image URL", "Image Src"]),
    (Column::ImagePosition, &["Image position"]),
    (Column::Categories, &["Categories"]),
    (Column::Language, &["Language"]),
    (Column::Currency, &["Currency"]),
    (Column::OtherPrices, &["Other prices"]),
    (Column::Version, &["Version"]),
    (Column::StockId, &["Stock ID"]),
];

const OPTIONS: [(Column, Column); 3] = [
    (Column::Option1Name, Column::Option1Value),
    (Column::Option2Name, Column::Option2Value),
    (Column::Option3Name, Column::Option3Value),
];

/// The option of a product that has no variants.
const NO_OPTION: (&str, &str) = ("Title", "Default Title");

#[derive(Debug, Default)]
pub struct File {
    pub header: Header,
    pub ignored_columns: Vec<String>,
    pub entries: Vec<Entry>,
}

/// The columns that a file has, as it calls them.
pub type Header = BTreeMap<Column, String>;

/// One product.
#[derive(Debug, Serialize, Deserialize)]
pub struct Entry {
    pub handle: String,
    /// One at least.
    rows: Vec<Row>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Row {
    /// As a spreadsheet shows it.
    number: usize,
    /// Those that are not empty.
    cells: Vec<(Column, String)>,
}

impl Row {
    fn get(&self, column: Column) -> Option<&str> {
        let found = self.cells.iter().find(|(of, _)| *of == column);
        found.map(|(_, text)| text.as_str())
    }
}

/// `/ROW/COLUMN`.
fn pointer(header: &Header, row: usize, column: Column) -> String {
    let usual = NAMES.iter().find(|(of, _)| *of == column).map(|(_, names)| names[0]);
    let name = header.get(&column).map(String::as_str).or(usual);
    format!("/{row}/{}", name.unwrap_or_default())
}
