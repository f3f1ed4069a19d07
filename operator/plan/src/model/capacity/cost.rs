//! A price list, and what a month of a shop's requests costs by it.

use super::part::Part;

use crate::shop::ValidatedShop;
use crate::topology::sizing::GI;
use serde::Serialize;
use serde_json::{Map, Value};
use shop_api::spec::GatewayServiceType;
use std::collections::BTreeMap;

/// 365 × 24 / 12
const HOURS: f64 = 730.0;

#[derive(Clone, Debug, PartialEq)]
pub struct Prices {
    /// With its date.
    name: String,
    currency: String,
    core_hour: f64,
    memory_hour: f64,
    volume_month: f64,
    load_balancer_hour: f64,
    egress: f64,
}

/// Of a month.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Cost {
    pub price_list: String,
    pub currency: String,
    /// No pod counts then.
    pub is_suspended: bool,
    /// At the audience's mean load.
    pub total: f64,
    /// With every autoscaler at its maximum all month.
    pub at_most: f64,
    /// What the total is made of: `postgres`, `postgres volumes`, `egress`.
    pub items: BTreeMap<String, f64>,
    /// The total of the active and the standby region. The other figures are those of this region in its current role.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub both_regions: Option<f64>,
}

impl Prices {
    /// The key in their ConfigMap.
    pub const FILE: &str = "prices.yaml";

    /// The chart's default.
    pub fn built_in() -> Result<Self, String> {
        Self::parse(include_str!("prices.yaml"))
    }

    /// The error names all that is wrong. A missing price is never taken for 0.
    pub fn parse(yaml: &str) -> Result<Self, String> {
        let mut list: Map<String, Value> = serde_saphyr::from_str(yaml).map_err(|error| {
            let error = error.to_string();
            format!(
                "the price list is not a YAML map: {}",
                error.lines().next().unwrap_or_default()
            )
        })?;
        let mut problems = Vec::new();
        let mut take = |key: &str, wanted: &str, is_right: fn(&Value) -> bool| {
            let value = list.remove(key).unwrap_or_default();
            if value.is_null() {
                problems.push(format!("lacks {key}"));
            } else if !is_right(&value) {
                problems.push(format!("has {key}: {value}, which is not {wanted}"));
            }
            value
        };
        let is_date = |it: &Value| {
            it.as_str()
                .is_some_and(|text| text.parse::<jiff::civil::Date>().is_ok())
        };
        let is_word = |it: &Value| it.as_str().is_some_and(|text| (1..=100).contains(&text.len()));
        let is_price = |it: &Value| it.as_f64().is_some_and(|price| (0.0..=1e9).contains(&price));
        let [name, date, currency] = [
            take("name", "a short text", is_word),
            take("date", "a date such as 2026-12-31", is_date),
            take("currency", "a short text", is_word),
        ]
        .map(|value| value.as_str().unwrap_or_default().to_owned());
        let mut price = |key| {
            take(key, "a number from 0 to 1e9", is_price)
                .as_f64()
                .unwrap_or_default()
        };
        let prices = Self {
            name: format!("{name}, {date}"),
            currency,
            core_hour: price("cpuCoreHour"),
            memory_hour: price("memoryGiBHour"),
            volume_month: price("volumeGiBMonth"),
            load_balancer_hour: price("loadBalancerHour"),
            egress: price("egressGiB"),
        };
        problems.extend(list.keys().map(|key| format!("has the unknown item {key}")));
        if problems.is_empty() {
            Ok(prices)
        } else {
            Err(format!("the price list {}", problems.join(" and ")))
        }
    }

    pub(crate) fn cost(&self, shop: &ValidatedShop, parts: &[Part]) -> Cost {
        let total = |is_active| self.of_region(shop, parts, is_active).total;
        Cost {
            both_regions: shop.region.as_ref().map(|_| total(true) + total(false)),
            ..self.of_region(shop, parts, !shop.is_inactive_region())
        }
    }

    fn of_region(&self, shop: &ValidatedShop, parts: &[Part], is_active: bool) -> Cost {
        let (hours, gi) = (if shop.suspend { 0.0 } else { HOURS }, GI as f64);
        let (mut items, mut more) = (BTreeMap::<String, f64>::new(), 0.0);
        let mut standby = shop.region.clone().filter(|_| !is_active);
        if let Some(region) = &mut standby {
            region.role.phase = shop_api::region::RegionPhase::Standby;
        }
        let runs = |part: &&Part| standby.as_ref().is_none_or(|it| shop.runs_in(it, &part.component));
        for part in parts.iter().filter(runs) {
            let kind = part
                .component
                .0
                .split('/')
                .next()
                .unwrap_or_default()
                .replace("service", "services");
            let (cores, memory) = (part.millicores as f64 / 1000.0, part.memory_bytes as f64 / gi);
            let pod = hours * (cores * self.core_hour + memory * self.memory_hour);
            let volume = part.volume_bytes as f64 / gi * self.volume_month;
            *items.entry(format!("{kind} volumes")).or_default() += volume * f64::from(part.pods);
            *items.entry(kind).or_default() += pod * f64::from(part.pods);
            more += pod * f64::from(part.max_pods - part.pods);
        }
        if shop.gateway.service_type == GatewayServiceType::LoadBalancer {
            items.insert("load balancer".into(), HOURS * self.load_balancer_hour);
        }
        let link = shop.spec.multi_region.as_ref().map(|it| it.link.service_type);
        if matches!(link, Some(None | Some(GatewayServiceType::LoadBalancer))) {
            items.insert("region-link load balancer".into(), HOURS * self.load_balancer_hour);
        }
        if is_active {
            let sent = hours * shop.demand.sent_an_hour() / gi;
            items.insert("egress".into(), sent * self.egress);
        }
        items.retain(|_, amount| *amount > 0.0);
        let total = items.values().fold(0.0, |sum, amount| sum + amount);
        Cost {
            price_list: self.name.clone(),
            currency: self.currency.clone(),
            is_suspended: shop.suspend,
            total,
            at_most: total + more,
            items,
            both_regions: None,
        }
    }
}
