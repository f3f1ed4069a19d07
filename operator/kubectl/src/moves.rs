//! `kubectl shop moves`.

use crate::Answer;
use crate::shop::Shop;
use crate::terminal::Format;
use shop_api::condition::{RECONCILING, STALLED};
use shop_api::moves::Share;

pub fn show(shop: &Shop, format: Format) -> Answer {
    let moves = &shop.status.moves;
    let refused = shop
        .status
        .condition(STALLED)
        .filter(|it| ["MoveRefused", "SpecInvalid"].contains(&it.reason.as_str()));
    let pending = refused.or(shop
        .status
        .condition(RECONCILING)
        .filter(|it| it.message.contains("move has not begun")));
    let text = format.print(moves, |screen| {
        match pending {
            Some(it) => screen.entry("not begun:", &it.message),
            None if moves.is_empty() => {
                screen.entry("none:", "no database has been resharded or migrated; see docs/moves.md")
            }
            None => {}
        }
        for it in moves {
            let colour = it.is_stuck.then_some(console::Color::Yellow);
            screen.coloured(
                colour,
                &it.database,
                &format!("{} · {:?}: {}", it.change, it.phase, it.message),
            );
            if it.pause_milliseconds > 0 {
                screen.entry(
                    "",
                    &format!(
                        "{} rows compared; longest pause {} ms",
                        it.verified_rows, it.pause_milliseconds
                    ),
                );
            }
            let row = |share: &Share| {
                [
                    format!("{}-{}", it.database, share.index),
                    if share.is_new { "new" } else { "former" }.to_owned(),
                    if share.is_new == it.is_switched { "yes" } else { "no" }.to_owned(),
                    format!("{}-{}", share.first_bucket, share.last_bucket),
                    format!("{} MiB", share.mebibytes),
                    format!("{} %", share.traffic_percent),
                ]
            };
            if !it.shards.is_empty() {
                screen.table(
                    ["shard", "side", "serves", "buckets", "size", "traffic"],
                    &Vec::from_iter(it.shards.iter().map(row)),
                );
            }
        }
    });
    Answer {
        text,
        is_yes: refused.is_none() && moves.iter().all(|it| !it.is_stuck),
    }
}
