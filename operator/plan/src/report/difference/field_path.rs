//! The way to a value inside an object; written out only where something differs.

use super::Difference;
use serde_json::Value;

#[derive(Clone, Copy)]
pub struct FieldPath<'a> {
    parent: Option<&'a FieldPath<'a>>,
    step: Step<'a>,
}

#[derive(Clone, Copy)]
enum Step<'a> {
    Root,
    Field(&'a str),
    /// `name` is empty where items have none.
    Item {
        index: usize,
        name: &'a str,
    },
}

impl<'a> FieldPath<'a> {
    pub const ROOT: FieldPath<'static> = FieldPath {
        parent: None,
        step: Step::Root,
    };

    pub fn field(parent: Option<&'a FieldPath<'a>>, name: &'a str) -> Self {
        let step = Step::Field(name);
        Self { parent, step }
    }

    pub fn item(list: &'a FieldPath<'a>, index: usize, name: &'a str) -> Self {
        Self {
            parent: Some(list),
            step: Step::Item { index, name },
        }
    }

    /// Of the field itself, or empty.
    pub fn field_name(&self) -> &str {
        match self.step {
            Step::Field(name) => name,
            Step::Root | Step::Item { .. } => "",
        }
    }

    pub fn difference(&self, wanted: &Value, live: &Value) -> Difference {
        Difference {
            pointer: self.pointer(),
            path: self.path(),
            wanted: wanted.clone(),
            live: live.clone(),
        }
    }

    /// RFC 6901.
    fn pointer(&self) -> String {
        let parent = self.parent.map_or(String::new(), FieldPath::pointer);
        match self.step {
            Step::Root => parent,
            Step::Field(name) => format!("{parent}/{}", name.replace('~', "~0").replace('/', "~1")),
            Step::Item { index, name: _ } => format!("{parent}/{index}"),
        }
    }

    fn path(&self) -> String {
        let parent = self.parent.map_or(String::new(), FieldPath::path);
        match self.step {
            Step::Root => parent,
            Step::Field(name) if parent.is_empty() => name.to_owned(),
            Step::Field(name) => format!("{parent}.{name}"),
            Step::Item { index, name: "" } => format!("{parent}[{index}]"),
            Step::Item { index: _, name } => format!("{parent}[{name}]"),
        }
    }
}
