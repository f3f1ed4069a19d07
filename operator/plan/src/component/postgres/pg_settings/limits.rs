//! Values that PostgreSQL reads without complaint, and with which its next start in a shop's pod fails, perhaps months later
//! and in all members at once. In comes a parameter that is well-formed, out goes the rule it breaks.

use super::{columns, number};
use crate::shop::Bytes;

/// Any text will do for these. Others name time zones, locales, files or schemas.
const FREE_TEXT: [&str; 3] = ["application_name", "log_line_prefix", "syslog_ident"];
/// Allocated once, beside `shared_buffers`.
const BUFFERS: [&str; 2] = ["wal_buffers", "min_dynamic_shared_memory"];
/// Each takes a place among the processes, and its share of the tables of locks.
const PROCESSES: [&str; 3] = [
    "max_worker_processes",
    "autovacuum_max_workers",
    "max_prepared_transactions",
];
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
    let exceeds = |bytes: f64, share: f64| bytes > limits.memory.0 as f64 * share;
    let memory = limits.memory;
    let rule = match name {
        _ if kind == "string" && !FREE_TEXT.contains(&name) => &format!(
            "is a string parameter that cannot be validated in advance, and a wrong value stops the database; the \
             only string parameters allowed are {}",
            FREE_TEXT.join(", ")
        ),
        "shared_buffers" if exceeds(bytes()?, 0.75) => &format!(
            "must be at most three quarters of an instance's memory, which is {memory}: raise resources.limits.memory"
        ),
        _ if BUFFERS.contains(&name) && exceeds(bytes()?, 0.1)
            || LOCKS.contains(&name) && exceeds(number()? * LOCK * f64::from(limits.connections), 0.1) =>
        {
            &format!(
                "needs more than a tenth of an instance's memory, which is {memory}: raise resources.limits.memory"
            )
        }
        _ if PROCESSES.contains(&name) && number()? > 256.0 => "must be at most 256",
        "huge_pages" if !is_among(&["try", "off", "false", "no", "0"]) => {
            "must be try or off: the pods request no huge pages"
        }
        "min_wal_size" | "max_wal_size" if bytes()? < 32.0 * MIB => "must be at least 32MB, two segments of WAL",
        "max_stack_depth" if bytes()? > 7.0 * MIB => "must be at most 7MB: a process has a stack of 8 MiB",
        _ => return None,
    };
    Some(rule.to_owned())
}
