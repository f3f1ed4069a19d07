//! The embedded cluster, the demo shop on it, and the build of its images. `dev/cli` is the command line.

/// Like `print!`, but does not panic if the reader has gone away, as in `| head`.
#[macro_export]
macro_rules! screen_text {
    ($($part:tt)*) => {{
        use std::io::Write;
        let _ = write!(std::io::stdout(), $($part)*);
    }};
}

/// Like `println!`, but does not panic if the reader has gone away.
#[macro_export]
macro_rules! screen_line {
    ($($part:tt)*) => {{
        use std::io::Write;
        let _ = writeln!(std::io::stdout(), $($part)*);
    }};
}

pub mod architecture;
pub mod choice;
pub mod cluster;
pub mod command;
pub mod dashboards;
pub mod failure;
pub mod images;
pub mod kube;
pub mod owner;
pub mod place;
pub mod process;
pub mod release;
pub mod screen;
pub mod shop;
pub mod supervisor;
pub mod tools;
pub mod user;
pub mod verbs;
pub mod wait;
pub mod workspace;
