//! A shop's capacity in words and tables.

use super::{Capacity, Cost, Figure, Need, Part, Resource};
use crate::shop::Bytes;
use std::fmt::{Display, Formatter, Result};

/// `0.35`, `5.8`, `7,000`
pub fn number(value: f64) -> String {
    if value < 9.95 {
        let digits = if value < 0.1 { 3 } else { 1 + usize::from(value < 1.0) };
        return format!("{value:.digits$}")
            .trim_end_matches('0')
            .trim_end_matches('.')
            .into();
    }
    let mut text = format!("{value:.0}");
    for at in (1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}

pub fn bytes(value: f64) -> String {
    let power = (value.max(1.0).log2() as i32 / 10).min(5);
    let unit = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"][power as usize];
    format!("{} {unit}", number(value / 1024_f64.powi(power)))
}

/// `40 s`, `12 min`, `5.8 h`, `8 days`
pub fn duration(seconds: f64) -> String {
    let (length, unit) = match seconds {
        ..120.0 => (1.0, "s"),
        120.0..7200.0 => (60.0, "min"),
        7200.0..172_800.0 => (3600.0, "h"),
        _ => (86_400.0, "days"),
    };
    format!("{} {unit}", number(seconds / length))
}

pub fn money(amount: f64) -> String {
    if amount < 100.0 {
        format!("{amount:.2}")
    } else {
        number(amount)
    }
}

impl Capacity {
    pub fn requests(&self) -> String {
        let sum = |of: fn(&Part) -> u64| {
            self.parts
                .iter()
                .map(|it| f64::from(it.pods) * of(it) as f64)
                .sum::<f64>()
        };
        format!(
            "{} pods, {} cores, {} of memory, {} of volumes",
            number(sum(|_| 1)),
            number(sum(|it| it.millicores) / 1000.0),
            bytes(sum(|it| it.memory_bytes)),
            bytes(sum(|it| it.volume_bytes)),
        )
    }

    /// With what it was `before`, where that differs.
    pub fn cost_in_words(&self, before: Option<&Cost>) -> String {
        let Some(cost) = &self.cost else {
            return format!("unknown: {}", self.cost_problem.as_deref().unwrap_or_default());
        };
        let told = |amount: fn(&Cost) -> f64| {
            let now = money(amount(cost));
            let before = before.map(amount).map(money).filter(|before| *before != now);
            before.map_or(now.clone(), |before| format!("{before} → {now}"))
        };
        let (total, at_most) = (told(|it| it.total), told(|it| it.at_most));
        let month = if cost.is_suspended {
            "a month while it is suspended"
        } else {
            "a month"
        };
        let at_most = (at_most != total).then(|| format!(", {at_most} with all autoscalers at their maximum"));
        let both_regions = cost.both_regions.map(|_| {
            let both = told(|it| it.both_regions.unwrap_or(it.total));
            format!("; {both} for both regions, without the traffic between them")
        });
        format!(
            "{total} {} {month}{}{} ({})",
            cost.currency,
            at_most.unwrap_or_default(),
            both_regions.unwrap_or_default(),
            cost.price_list
        )
    }
}

impl Part {
    /// Pods, and CPU, memory and volume of each.
    pub fn cells(&self) -> [String; 4] {
        let pods = match self.shards {
            1 if self.min_pods < self.max_pods => format!("{} to {}", self.min_pods, self.max_pods),
            1 => self.pods.to_string(),
            shards => format!("{shards} × {}", self.pods / shards),
        };
        let volume = (self.volume_bytes > 0).then(|| Bytes(self.volume_bytes).to_string());
        [
            pods,
            format!("{}m", self.millicores),
            Bytes(self.memory_bytes).to_string(),
            volume.unwrap_or_default(),
        ]
    }
}

impl Resource {
    pub fn name(self) -> &'static str {
        match self {
            Resource::Cpu => "cpu",
            Resource::Memory => "memory",
            Resource::Volume => "volume",
            Resource::Calls => "calls",
        }
    }
}

fn row(need: &Need) -> [String; 5] {
    let amount = |amount: f64| match need.resource {
        Resource::Cpu => format!("{}m", amount.ceil()),
        Resource::Memory | Resource::Volume => bytes(amount),
        Resource::Calls => format!("{}/s", number(amount)),
    };
    let when = match need.days_left {
        Some(..=0.0) => "now".into(),
        Some(days @ ..100.0) => format!("in {} days", days.ceil()),
        Some(days @ ..3650.0) => format!("in {:.0} months", days / 30.4),
        _ => String::new(),
    };
    let from_empty = if need.is_unseen && when.starts_with("in") {
        " from empty"
    } else {
        ""
    };
    let name = format!("{} {}", need.part, need.resource.name());
    [
        name,
        amount(need.needs),
        amount(need.has),
        when + from_empty,
        need.formula.clone(),
    ]
}

/// The tables.
impl Display for Capacity {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let cells = |it: &Figure| [it.name.clone(), it.value.clone(), it.formula.clone()];
        table(f, ["DEMAND", "", "FORMULA (SOURCE)"], self.demand.iter().map(cells))?;
        let parts = self.parts.iter().map(|part| {
            let [pods, cpu, memory, volume] = part.cells();
            [part.name.clone(), pods, cpu, memory, volume]
        });
        table(f, ["PART", "PODS", "CPU", "MEMORY", "VOLUME"], parts)?;
        let heading = [
            "ONE POD'S",
            "NEED",
            "HAS",
            "TOO SMALL",
            "FORMULA (CPU: EXTRAPOLATED FROM BENCH)",
        ];
        table(f, heading, self.needs.iter().map(row))?;
        table(
            f,
            ["ESTIMATE", "", "FORMULA (SOURCE)"],
            self.estimates.iter().map(cells),
        )?;
        let bottlenecks = self.bottlenecks();
        if !bottlenecks.is_empty() {
            let rows = ["first", "second", "third"].into_iter().zip(bottlenecks);
            let rows = rows.map(|(rank, (need, multiple))| {
                let name = format!("{} {}", need.part, need.resource.name());
                [
                    rank.into(),
                    name,
                    format!("{multiple:.2} × the peak"),
                    need.way_out.clone(),
                ]
            });
            table(
                f,
                [
                    "BOTTLENECK",
                    "",
                    "FULL AT",
                    "REMEDY (DISKS, KAFKA AND OPENSEARCH ARE NOT COMPARED)",
                ],
                rows,
            )?;
        }
        let Some(cost) = &self.cost else { return Ok(()) };
        let items = cost
            .items
            .iter()
            .map(|(name, amount)| [name.clone(), format!("{:>9}", money(*amount))]);
        table(f, ["A MONTH", &format!("{:>9}", cost.currency)], items)
    }
}

fn table<const N: usize>(f: &mut Formatter<'_>, heading: [&str; N], rows: impl Iterator<Item = [String; N]>) -> Result {
    let rows = Vec::from_iter([heading.map(str::to_owned)].into_iter().chain(rows));
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).fold(0, usize::max);
    for row in &rows {
        let cells = row
            .iter()
            .enumerate()
            .map(|(column, cell)| format!("{cell:0$}  ", width(column)));
        writeln!(f, "{}", String::from_iter(cells).trim_end())?;
    }
    writeln!(f)
}
