//! Tests that need only API objects. They run the operator against a real API server on which no pod starts, which
//! `shop_e2e::control_plane` starts.

mod allow_lists;
mod bad_specs;
mod creation;
mod foreign_objects;
mod gitops;
mod killed_operator;
mod large_examples;
mod mutating_admission;
mod newer_records;
mod refused_pods;
mod repair;
mod stock_database;
mod two_installations;
mod user_roles;
mod watched_namespaces;
