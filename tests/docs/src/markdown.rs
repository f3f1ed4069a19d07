//! Reads the links, anchors and YAML blocks of a Markdown page, as GitHub renders it.

use anyhow::Result;
use pulldown_cmark::{CodeBlockKind, Event, LinkType, Options, Parser, Tag, TagEnd};
use regex::Regex;
use shop_compatibility::checkout;
use std::collections::BTreeSet;
use std::sync::LazyLock;

static HTML_ATTRIBUTE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"\s(href|src|id|name)="([^"]*)""#).expect("the pattern is valid"));

#[derive(Default)]
pub struct Page {
    /// The line and the target of each link and image.
    pub links: Vec<(usize, String)>,
    pub anchors: BTreeSet<String>,
    /// The line and the text of each block that is marked as YAML.
    pub yaml_blocks: Vec<(usize, String)>,
}

/// All Markdown files of the checkout.
pub fn files() -> Result<Vec<String>> {
    let mut files = checkout::files("")?;
    files.retain(|file| file.ends_with(".md"));
    anyhow::ensure!(!files.is_empty(), "the checkout has no Markdown file");
    Ok(files)
}

pub fn parse(text: &str) -> Page {
    let mut page = Page::default();
    // The text since the start of the last heading or code block.
    let mut content = String::new();
    let mut yaml_line = None;
    let options = Options::ENABLE_TABLES | Options::ENABLE_FOOTNOTES | Options::ENABLE_STRIKETHROUGH;
    for (event, range) in Parser::new_ext(text, options).into_offset_iter() {
        let line = || text[..range.start].matches('\n').count() + 1;
        match event {
            Event::Start(Tag::Link {
                link_type: LinkType::Email,
                ..
            }) => {}
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                page.links.push((line(), dest_url.to_string()));
            }
            Event::Start(Tag::Heading { .. }) => content.clear(),
            Event::End(TagEnd::Heading(_)) => page.add_heading(&content),
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                content.clear();
                yaml_line = matches!(info.split_whitespace().next(), Some("yaml" | "yml")).then(line);
            }
            Event::End(TagEnd::CodeBlock) => {
                page.yaml_blocks
                    .extend(yaml_line.take().map(|start| (start, content.clone())));
            }
            Event::Text(part) | Event::Code(part) => content.push_str(&part),
            Event::Html(html) | Event::InlineHtml(html) => page.add_html(line(), &html),
            _ => {}
        }
    }
    page
}

impl Page {
    /// A repeated heading gets the suffixes `-1`, `-2` and so on.
    fn add_heading(&mut self, heading: &str) {
        let plain = anchor(heading);
        let (mut unique, mut count) = (plain.clone(), 0);
        while !self.anchors.insert(unique) {
            count += 1;
            unique = format!("{plain}-{count}");
        }
    }

    fn add_html(&mut self, line: usize, html: &str) {
        for attribute in HTML_ATTRIBUTE.captures_iter(html) {
            let value = attribute[2].to_owned();
            if matches!(&attribute[1], "href" | "src") {
                self.links.push((line, value));
            } else {
                self.anchors.insert(value);
            }
        }
    }
}

/// The anchor that GitHub gives a heading.
pub fn anchor(heading: &str) -> String {
    let mut anchor = heading.to_lowercase().replace(' ', "-");
    anchor.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));
    anchor
}
