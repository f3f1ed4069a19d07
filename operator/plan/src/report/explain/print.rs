//! An explanation as text: one change per paragraph, what restarts below it.

use super::{Change, Explanation, Kept, Verb};
use std::fmt::{Display, Formatter, Result};

/// Names and fields told one by one; more are counted.
const MAX_LISTED: usize = 6;

impl Display for Explanation {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        writeln!(f, "shop {}", self.shop)?;
        self.changes.iter().try_for_each(|change| write!(f, "{change}"))?;
        let plural = if self.unchanged == 1 { "" } else { "s" };
        writeln!(f, "= {} object{plural} unchanged", self.unchanged)?;
        write!(f, "{}", self.sizing)
    }
}

impl Display for Kept {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}: {} (a new shop has {})", self.field, self.value, self.new_shop)
    }
}

impl Display for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let sign = match self.verb {
            Verb::Create => '+',
            Verb::Change => '~',
            Verb::Delete => '-',
        };
        writeln!(f, "{sign} {} {}", self.kind, told(&self.names))?;
        for field in self.fields.iter().take(MAX_LISTED) {
            let note = if field.is_irreversible() {
                " (cannot be undone)"
            } else {
                ""
            };
            writeln!(f, "    {}: {} → {}{note}", field.label(), field.from, field.to)?;
        }
        if self.fields.len() > MAX_LISTED {
            writeln!(f, "    and {} more fields", self.fields.len() - MAX_LISTED)?;
        }
        self.restarts
            .iter()
            .try_for_each(|restarts| writeln!(f, "    {restarts}"))
    }
}

fn told(names: &[String]) -> String {
    let shown = names
        .iter()
        .take(MAX_LISTED)
        .map(String::as_str)
        .collect::<Vec<_>>()
        .join(", ");
    if names.len() > MAX_LISTED {
        format!("{shown} and {} more", names.len() - MAX_LISTED)
    } else {
        shown
    }
}
