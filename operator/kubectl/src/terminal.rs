//! Text for people and for scripts: as wide as the terminal, in colour only there, and never steered by what others wrote.

use crate::cluster::refuse;
use anyhow::{Result, ensure};
use console::{Color, Term, style};
use serde::Serialize;
use std::fmt::Display;
use std::io::{ErrorKind, IsTerminal, Write};

/// Columns for the label of an entry.
const LABEL: usize = 13;

#[derive(clap::Args, Clone, Copy)]
pub struct Format {
    /// Output format
    #[arg(short, long, value_enum, default_value = "text")]
    pub output: Output,
}

#[derive(clap::ValueEnum, Clone, Copy, PartialEq, Eq)]
pub enum Output {
    Text,
    Json,
}

impl Format {
    pub fn print<T: Serialize + ?Sized>(self, value: &T, text: impl FnOnce(&mut Screen)) -> String {
        match self.output {
            Output::Json => serde_json::to_string_pretty(value).expect("its keys are text") + "\n",
            Output::Text => {
                let columns = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
                let size = || Some(Term::stdout().size_checked()?.1.into());
                let mut screen = Screen::new(columns.or_else(size).unwrap_or(usize::MAX));
                screen.has_colour = console::colors_enabled();
                text(&mut screen);
                screen.text
            }
        }
    }
}

pub struct Screen {
    width: usize,
    has_colour: bool,
    pub text: String,
}

impl Screen {
    pub fn new(width: usize) -> Self {
        Self {
            width,
            has_colour: false,
            text: String::new(),
        }
    }

    pub fn entry(&mut self, label: &str, text: &str) {
        self.coloured(None, label, text);
    }

    /// Lines break between words only, so that names and links can be copied.
    pub fn coloured(&mut self, colour: Option<Color>, label: &str, text: &str) {
        let options = textwrap::Options::new(self.width.saturating_sub(LABEL).max(1))
            .break_words(false)
            .word_splitter(textwrap::WordSplitter::NoHyphenation);
        let (mut label, text) = (format!("{:1$} ", printable(label), LABEL - 1), printable(text));
        if let Some(colour) = colour.filter(|_| self.has_colour) {
            label = style(label).fg(colour).bold().force_styling(true).to_string();
        }
        for line in textwrap::wrap(&text, options) {
            self.text += format!("{label}{line}").trim_end();
            self.text.push('\n');
            label = " ".repeat(LABEL);
        }
    }

    /// Where it would be too wide, each row is a block of entries.
    pub fn table<const N: usize>(&mut self, heading: [&str; N], rows: &[[String; N]]) {
        let all = Vec::from_iter([heading.map(str::to_uppercase)].into_iter().chain(rows.iter().cloned()));
        let width = |column: usize| all.iter().map(|row| row[column].chars().count()).fold(0, usize::max) + 2;
        let widths: [usize; N] = std::array::from_fn(width);
        if widths.iter().sum::<usize>() - 2 > self.width {
            for row in rows {
                heading
                    .iter()
                    .zip(row)
                    .for_each(|(label, text)| self.entry(label, text));
                self.text.push('\n');
            }
            return;
        }
        for row in &all {
            let line = String::from_iter(row.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}")));
            self.text += printable(&line).trim_end();
            self.text.push('\n');
        }
    }
}

fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Whoever has read enough and closed the pipe, such as `head`, is no failure. False when nobody reads any more.
pub fn say(text: &str) -> bool {
    let mut out = std::io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Ok(()) => true,
        Err(error) if error.kind() == ErrorKind::BrokenPipe => false,
        Err(error) => {
            note(format!("error: cannot print: {error}"));
            std::process::exit(crate::UNKNOWN.into())
        }
    }
}

/// Beside the answer, where a script does not read.
pub fn note(text: impl Display) {
    for line in text.to_string().lines() {
        let _ = writeln!(std::io::stderr(), "{}", printable(line));
    }
}

/// Before customers are hurt. The name has to be typed, so that nobody says yes to the wrong shop.
pub fn confirm(consequence: &str, name: &str) -> Result<()> {
    ensure!(
        std::io::stdin().is_terminal(),
        refuse(format!("{consequence}: add --yes to confirm"))
    );
    eprint!("Warning: {consequence}. Type {name} to continue: ");
    let mut typed = String::new();
    std::io::stdin().read_line(&mut typed)?;
    ensure!(typed.trim() == name, refuse("nothing was changed"));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_narrow_terminal_gets_the_same_words() {
        let drawn = |width| {
            let mut screen = Screen::new(width);
            screen.entry("why", "pod demo-orders-0-1 \u{1b}is not ready");
            screen.table(["shard", "member"], &[["orders-0".into(), "demo-orders-0-1".into()]]);
            screen.text
        };
        let wide = "why          pod demo-orders-0-1  is not ready\nSHARD     MEMBER\norders-0  demo-orders-0-1\n";
        assert_eq!(drawn(usize::MAX), wide);
        let narrow = "why          pod\n             demo-orders-0-1\n             is not\n             ready\n\
                      shard        orders-0\nmember       demo-orders-0-1\n\n";
        assert_eq!(drawn(23), narrow);
    }
}
