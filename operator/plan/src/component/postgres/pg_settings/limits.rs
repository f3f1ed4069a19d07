//! Values that PostgreSQL reads without complaint, and with which its next start in a shop's pod fails, perhaps months later
//! and in all members at once. In comes a parameter that is well-formed, out goes the rule it breaks.

use super::{columns, number};
use crate::shop::Bytes;

/// Any text will do for these. Others name time zones, locales, files or schemas.
const FREE_TEXT: [&str; 3] = ["application_name", "log_line_prefix", "syslog_ident"];
/// Allocated once.
const BUFFERS: [&str; 3] = ["shared_buffers", "wal_buffers", "min_dynamic_shared_memory"];
/// Each is a place in a table of locks for every connection.
const LOCKS: [&str; 2] = ["max_locks_per_transaction", "max_pred_locks_per_transaction"];
/// Bytes of such a place, rounded up (`postgres -C shared_memory_size`).
const LOCK: f64 = 512.0;
const MIB: f64 = 1_048_576.0;

#[derive(Clone, Copy)]
pub struct Limits {
    pub memory: Bytes,
    pub connections: u32,
}

pub fn limit_problem(name: &str, value: &str, limits: Limits) -> Option<String> {
    let mut columns = columns(name)?.split('|');
    let (kind, unit) = (columns.next()?, columns.next()?);
    let number = || number::parse(value, true, unit);
    let bytes = || Some(number()? / number::parse("1B", false, unit)?);
    let is_among = |words: &[&str]| words.iter().any(|word| word.eq_ignore_ascii_case(value));
    let is_too_much = |bytes: f64| bytes > limits.memory.0 as f64 * 0.75;
    let memory = limits.memory;
    let rule = match name {
        _ if kind == "string" && !FREE_TEXT.contains(&name) => &format!(
            "is a text that cannot be checked beforehand, and a wrong one stops the database; of those only {} can be set",
            FREE_TEXT.join(", ")
        ),
        _ if BUFFERS.contains(&name) && is_too_much(bytes()?) => &format!(
            "must be at most three quarters of an instance's memory, which is {memory}: raise resources.limits.memory"
        ),
        _ if LOCKS.contains(&name) && is_too_much(number()? * LOCK * f64::from(limits.connections)) => {
            &format!("needs more than an instance's memory, which is {memory}: raise resources.limits.memory")
        }
        "huge_pages" if !is_among(&["try", "off", "false", "no", "0"]) => {
            "must be try or off: the pods request no huge pages"
        }
        "min_wal_size" | "max_wal_size" if bytes()? < 32.0 * MIB => "must be at least 32MB, two segments of WAL",
        "max_stack_depth" if bytes()? > 7.0 * MIB => "must be at most 7MB: a process has a stack of 8 MiB",
        _ => return None,
    };
    Some(rule.to_owned())
}
