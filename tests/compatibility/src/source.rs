//! Finds names that exist only as literals in the source code.

use crate::checkout;
use anyhow::Result;
use regex::Regex;

const EXTENSIONS: [&str; 4] = [".rs", ".java", ".sql", ".yaml"];

/// The text of each source file at or below `path`, without tests and comments.
pub fn production_code(path: &str) -> Result<Vec<String>> {
    let is_source = |file: &str| EXTENSIONS.iter().any(|extension| file.ends_with(extension));
    let is_test = |file: &str| file.ends_with("tests.rs") || file.contains("/tests/") || file.contains("/examples/");
    let mut texts = Vec::new();
    for file in checkout::files(path)? {
        if is_source(&file) && !is_test(&file) {
            texts.push(without_tests_and_comments(&checkout::read(&file)?));
        }
    }
    Ok(texts)
}

/// An inline test module is the last item of its file, which clippy enforces.
fn without_tests_and_comments(text: &str) -> String {
    let mut code = String::new();
    let mut previous = "";
    for line in text.lines() {
        if previous == "#[cfg(test)]" && line.contains("mod ") && line.ends_with('{') {
            break;
        }
        if !line.trim_start().starts_with("//") {
            code.push_str(line);
            code.push('\n');
        }
        previous = line;
    }
    code
}

/// The first group of each match.
pub fn captured(pattern: &Regex, text: &str) -> Vec<String> {
    pattern.captures_iter(text).map(|found| found[1].to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_survives_only_in_a_test_or_comment_does_not_count() {
        let text = "#[cfg(test)]\nmod more;\n// commented\nfn served() {}\n#[cfg(test)]\nmod tests {\n    tested\n}\n";
        let code = without_tests_and_comments(text);
        assert!(code.contains("served"), "{code}");
        assert!(!code.contains("commented") && !code.contains("tested"), "{code}");
    }
}
