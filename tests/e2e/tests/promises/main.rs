//! Promises the operator keeps on a real cluster, one per file. They are ignored by a plain `cargo test`; run them with
//! `./shop test`, or `cargo test -p shop-e2e --test promises -- --ignored --test-threads=64` with `KUBECONFIG` set:
//! they take turns by themselves.

mod all_in_one;
mod alone;
mod bad_image_never_takes_down;
mod creates_a_shop;
mod custom_service;
mod datastore_without_redundancy;
mod degradation_ladder;
mod deletion;
mod deletion_leftovers;
mod edited_by_hand;
mod failover_loses_nothing;
mod faults_leave_the_books_right;
mod fenced_member;
mod follows_its_load;
mod gateway_admits;
mod gateway_caches;
mod gateway_leaves_quietly;
mod gateway_policies;
mod hard_days;
mod hung_broker;
mod interrupted_bootstrap;
mod leaves_others_alone;
mod lost_broker_volume;
mod lost_shard;
mod monitoring;
mod names_the_tier;
mod nobody_else_commands_patroni;
mod object_storage;
mod observability;
mod plugin;
mod policies_under_load;
mod pooler_leaves_quietly;
mod queues_keep_going;
mod rate_limit_is_exact;
mod redis_heals;
mod refused_pods;
mod refuses_bad_specs;
mod repairs_children;
mod routes_an_order_to_the_right_shard;
mod scales;
mod sells_and_refunds;
mod strangers_are_refused;
mod two_installations;
mod volumes_grow;
