//! From bytes to the rows of each product. Refuses what is wrong with the file as a whole, and leaves values to `merge`.

use super::{Column, Entry, File, NAMES, Row, cell, pointer};
use csv::{ErrorKind, ReaderBuilder, StringRecord};
use shop_contract::problem::FieldError;
use std::collections::{BTreeMap, HashMap};
use std::io::Read;

/// A file is held in memory.
const MAX_ROWS: usize = 20_000;
const MAX_COLUMNS: usize = 500;
/// Of a handle and of a column's name, in bytes.
const MAX_NAME_LENGTH: usize = 255;
const MAX_CELL_BYTES: usize = 64 << 10;
const MAX_ERRORS: usize = 100;

pub fn read(bytes: &[u8]) -> Result<File, Vec<FieldError>> {
    let refusal = |at: &str, detail: &str| vec![FieldError::new(at, detail)];
    let text = std::str::from_utf8(bytes).ok().filter(|text| !text.contains('\0'));
    let text = text.ok_or_else(|| refusal("", "must be text in UTF-8: save it as `CSV UTF-8`"))?;
    let text = text.trim_start_matches('\u{feff}').trim_start();
    // Excel's hint at the delimiter.
    let text = text
        .strip_prefix("sep=")
        .and_then(|rest| rest.get(1..))
        .map_or(text, str::trim_start);
    let first_line = text.split(['\r', '\n']).next().unwrap_or_default();
    let count = |delimiter: &u8| first_line.matches(char::from(*delimiter)).count();
    let delimiter = [b'\t', b';', b','].into_iter().max_by_key(count).unwrap_or(b',');
    // The reader lets the end of the file close a quote. This last line is a comment, unless it becomes part of a cell.
    let marked = text.as_bytes().chain(&b"\n\0\n"[..]);
    let mut reader = ReaderBuilder::new()
        .delimiter(delimiter)
        .comment(Some(0))
        .from_reader(marked);
    let names = reader
        .headers()
        .map_err(|error| refusal("/1", &error.to_string()))?
        .clone();
    let mut reading = Reading::new(&names).map_err(|detail| refusal("/1", &detail))?;
    for (number, record) in (2..).zip(reader.records()) {
        match record.map_err(csv::Error::into_kind) {
            _ if number > MAX_ROWS + 1 => return Err(refusal("", &format!("has more than {MAX_ROWS} rows: split it"))),
            Ok(record) if record.as_slice().ends_with("\0\n") => {
                return Err(refusal(&format!("/{number}"), "has a quote that is never closed"));
            }
            Ok(record) => reading.add(number, &record),
            Err(ErrorKind::UnequalLengths { len, .. }) => {
                let detail = format!(
                    "has {len} cells, the header {}: look for a missing or a stray quote",
                    names.len()
                );
                reading.errors.push(FieldError::new(format!("/{number}"), detail));
            }
            Err(_) => return Err(refusal(&format!("/{number}"), "is not CSV")),
        }
        if reading.errors.len() >= MAX_ERRORS {
            break;
        }
    }
    reading.file.ignored_columns = reading.ignored.into_values().collect();
    match (reading.errors.is_empty(), reading.file.entries.is_empty()) {
        (false, _) => Err(reading.errors),
        (true, true) => Err(refusal("", "has no products")),
        (true, false) => Ok(reading.file),
    }
}

#[derive(Default)]
struct Reading<'a> {
    file: File,
    columns: Vec<(&'a str, Option<Column>)>,
    /// By position.
    ignored: BTreeMap<usize, String>,
    /// Positions in `file.entries`.
    handles: HashMap<String, usize>,
    /// The row of each.
    skus: HashMap<String, usize>,
    errors: Vec<FieldError>,
}

impl<'a> Reading<'a> {
    fn new(names: &'a StringRecord) -> Result<Self, String> {
        if names.len() > MAX_COLUMNS || names.iter().any(|name| name.len() > MAX_NAME_LENGTH) {
            return Err(format!(
                "must name at most {MAX_COLUMNS} columns, each in {MAX_NAME_LENGTH} bytes"
            ));
        }
        let mut this = Self::default();
        for name in names.iter().map(str::trim) {
            let has_name = |(_, names): &&(Column, &[&str])| names.iter().any(|it| it.eq_ignore_ascii_case(name));
            let column = NAMES.iter().find(has_name).map(|(column, _)| *column);
            if let Some(earlier) = column.and_then(|column| this.file.header.insert(column, name.to_owned())) {
                return Err(format!("`{earlier}` and `{name}` are the same column"));
            }
            this.columns.push((name, column));
        }
        match [Column::Handle, Column::Title]
            .iter()
            .any(|it| this.file.header.contains_key(it))
        {
            true => Ok(this),
            false => Err("must name the columns, among them `URL handle` or `Title`".to_owned()),
        }
    }

    fn add(&mut self, number: usize, record: &StringRecord) {
        let mut cells = Vec::new();
        for (position, ((name, column), text)) in self.columns.iter().zip(record).enumerate() {
            match column {
                _ if text.trim().is_empty() => {}
                Some(_) if text.len() > MAX_CELL_BYTES => {
                    self.errors
                        .push(FieldError::new(format!("/{number}/{name}"), "has more than 64 KiB"));
                }
                Some(Column::Description) => cells.push((Column::Description, cell::unquote(text).to_owned())),
                Some(column) => cells.push((*column, cell::unquote(text.trim()).to_owned())),
                None => _ = self.ignored.entry(position).or_insert_with(|| (*name).to_owned()),
            }
        }
        let row = Row { number, cells };
        if row.cells.is_empty() {
            return;
        }
        if let Some(earlier) = row
            .get(Column::Sku)
            .and_then(|sku| self.skus.insert(sku.to_owned(), number))
        {
            self.refuse(number, Column::Sku, format!("is that of row {earlier}"));
        }
        let handle = row.get(Column::Handle).map(str::to_lowercase);
        let handle = handle
            .or_else(|| row.get(Column::Title).map(cell::slug))
            .unwrap_or_default();
        if !(1..=MAX_NAME_LENGTH).contains(&handle.len()) {
            return self.refuse(
                number,
                Column::Handle,
                format!("must have 1 to {MAX_NAME_LENGTH} bytes"),
            );
        }
        let entries = &mut self.file.entries;
        let position = *self.handles.entry(handle.clone()).or_insert(entries.len());
        match entries.get_mut(position) {
            Some(entry) => entry.rows.push(row),
            None => entries.push(Entry {
                handle,
                rows: vec![row],
            }),
        }
    }

    fn refuse(&mut self, row: usize, column: Column, detail: String) {
        self.errors
            .push(FieldError::new(pointer(&self.file.header, row, column), detail));
    }
}
