//! What was seen of a Redis, put together from what its servers say. Pure.

use super::decide::Decision;
use super::seen::{Answer, Line, NodeReport};
use shop_plan::component::redis::{Member, SLOTS, View};
use std::collections::BTreeMap;

/// A server without cluster mode.
pub(super) fn single(pod: &str, answer: Result<(), String>) -> View {
    let serving = answer.is_ok();
    let member = Member {
        pod: Some(pod.to_owned()),
        id: pod.to_owned(),
        primary: true,
        primary_id: None,
        slots: if serving { SLOTS } else { 0 },
        linked: serving,
    };
    View {
        serving,
        slots_assigned: member.slots,
        members: vec![member],
        problems: answer.err().into_iter().collect(),
    }
}

pub(super) fn cluster(seen: &[Answer], decision: Decision) -> View {
    let reports: Vec<&NodeReport> = seen.iter().filter_map(|answer| answer.report.as_ref().ok()).collect();
    let mut ids: BTreeMap<&str, &Line> = BTreeMap::new();
    let lines = reports.iter().flat_map(|report| &report.lines);
    for (id, line) in lines.filter(|(_, line)| !line.handshake) {
        ids.entry(id).or_insert(line);
    }
    // What a server says of itself counts more than what the others have heard.
    ids.extend(
        reports
            .iter()
            .filter_map(|report| Some((report.id.as_str(), report.own()?))),
    );
    let members: Vec<Member> = ids
        .into_iter()
        .map(|(id, line)| member(id, line, seen, &reports))
        .collect();
    let mut held = vec![false; usize::from(SLOTS)];
    let mut assigned = held.clone();
    for (id, line) in reports.iter().flat_map(|report| &report.lines) {
        let up = members.iter().any(|member| member.id == *id && member.linked);
        for (first, last) in &line.slots {
            assigned[usize::from(*first)..=usize::from(*last)].fill(true);
            if up {
                held[usize::from(*first)..=usize::from(*last)].fill(true);
            }
        }
    }
    let agreeing = reports.iter().filter(|report| report.ok).count();
    let Decision {
        steps,
        waiting,
        blocked,
    } = decision;
    let mut problems = blocked;
    problems.extend(steps.iter().map(|step| format!("to do: {step}")));
    problems.extend(waiting.map(|what| format!("waiting until {what}")));
    View {
        serving: held.iter().all(|held| *held) && agreeing * 2 > seen.len(),
        slots_assigned: assigned.iter().map(|held| u16::from(*held)).sum(),
        members,
        problems,
    }
}

fn member(id: &str, line: &Line, seen: &[Answer], reports: &[&NodeReport]) -> Member {
    let by_id = |answer: &&Answer| answer.report.as_ref().is_ok_and(|report| report.id == id);
    let silent_here =
        |answer: &&Answer| answer.report.is_err() && answer.server.ip == line.ip && answer.server.port == line.port;
    let found = seen.iter().find(by_id).or_else(|| seen.iter().find(silent_here));
    let others: Vec<_> = reports.iter().filter(|report| report.id != id).collect();
    let reaches = |report: &&&&NodeReport| report.lines.get(id).is_some_and(|line| line.linked && !line.failing);
    let reached = others.iter().filter(reaches).count();
    Member {
        pod: found.map(|answer| answer.server.pod.clone()),
        id: id.to_owned(),
        primary: line.primary,
        primary_id: line.primary_id.clone(),
        slots: line.slot_count(),
        linked: others.is_empty() || reached * 2 > others.len(),
    }
}
