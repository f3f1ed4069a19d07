//! A minimum-cost flow through edges that carry one unit each, found by successive shortest paths.

use std::collections::VecDeque;

pub type Vertex = usize;
pub type EdgeId = usize;

#[derive(Default)]
pub struct Network {
    /// Each edge is followed by its reverse, which is open while the edge carries a unit.
    edges: Vec<Edge>,
    leaving: Vec<Vec<EdgeId>>,
}

struct Edge {
    to: Vertex,
    cost: i64,
    is_open: bool,
}

impl Network {
    pub fn vertex(&mut self) -> Vertex {
        self.leaving.push(Vec::new());
        self.leaving.len() - 1
    }

    pub fn edge(&mut self, from: Vertex, to: Vertex, cost: i64) -> EdgeId {
        let id = self.edges.len();
        for (from, to, cost, is_open) in [(from, to, cost, true), (to, from, -cost, false)] {
            self.leaving[from].push(self.edges.len());
            self.edges.push(Edge { to, cost, is_open });
        }
        id
    }

    pub fn is_used(&self, edge: EdgeId) -> bool {
        !self.edges[edge].is_open
    }

    /// Sends one more unit along the cheapest path, if there is one. The path may reroute earlier units, so that the total
    /// cost stays the lowest possible.
    pub fn send(&mut self, source: Vertex, sink: Vertex) {
        let mut costs = vec![i64::MAX; self.leaving.len()];
        let mut reached_by = vec![None; costs.len()];
        let mut is_queued = vec![false; costs.len()];
        let mut queue = VecDeque::from([source]);
        costs[source] = 0;
        while let Some(from) = queue.pop_front() {
            is_queued[from] = false;
            for &id in &self.leaving[from] {
                let Edge { to, cost, is_open } = self.edges[id];
                if is_open && costs[from] + cost < costs[to] {
                    (costs[to], reached_by[to]) = (costs[from] + cost, Some(id));
                    if !std::mem::replace(&mut is_queued[to], true) {
                        queue.push_back(to);
                    }
                }
            }
        }
        let mut at = sink;
        while let Some(id) = reached_by[at] {
            self.edges[id].is_open = false;
            self.edges[id ^ 1].is_open = true;
            at = self.edges[id ^ 1].to;
        }
    }
}
