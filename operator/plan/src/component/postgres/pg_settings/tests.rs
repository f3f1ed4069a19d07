use super::*;
use crate::component::postgres::parameters::parameters;
use crate::fixtures::shop_of;

#[test]
fn values_are_read_as_the_server_reads_them() {
    let taken = [
        ("work_mem", "16MB"),
        ("work_mem", " 1.5 GB "),
        ("work_mem", "0x400"),
        ("work_mem", "1e3"),
        ("work_mem", "65536B"),
        ("log_file_mode", "0640"),
        ("checkpoint_timeout", "0.5h"),
        ("log_min_duration_statement", "-1"),
        ("vacuum_cost_delay", "500us"),
        ("random_page_cost", ".5"),
        ("jit", "OFF"),
        ("jit", "1"),
        ("wal_compression", "Yes"),
        ("wal_compression", "LZ4"),
        ("default_transaction_isolation", "repeatable read"),
        ("timezone", "Europe/Berlin"),
        ("auto_explain.log_min_duration", "100ms"),
    ];
    for (name, value) in taken {
        assert_eq!(value_problem(name, value), None, "{name}: {value}");
    }
}

#[test]
fn a_refused_value_is_told_what_it_has_to_be() {
    let memory = "must be between 64kB and 2147483647kB; units are B, kB, MB, GB, TB, and the default unit is kB";
    let pages = "must be between 128kB and 1048576kB; units are B, kB, MB, GB, TB, and the default unit is 8kB";
    let refusals = [
        ("work_mem", "63kB", memory),
        ("work_mem", "16", memory),
        ("work_mem", "16mb", memory),
        ("work_mem", "16MB each", memory),
        ("work_mem", "'16MB'", memory),
        ("work_mem", "08", memory),
        ("work_mem", "", memory),
        ("notify_buffers", "15", pages),
        ("work_mem", "16MB\n", "must be a single line"),
        ("auto_explain.log_format", "json\n", "must be a single line"),
        ("geqo_effort", "11", "must be a whole number between 1 and 10"),
        ("geqo_effort", "1kB", "must be a whole number between 1 and 10"),
        ("geqo_seed", "1.1", "must be a number between 0 and 1"),
        ("random_page_cost", "-1", "must be a number of at least 0"),
        ("random_page_cost", "1e400", "must be a number of at least 0"),
        ("jit", "t", "must be on or off"),
        ("track_functions", "some", "must be one of none, pl, all"),
    ];
    for (name, value, rule) in refusals {
        assert_eq!(value_problem(name, value).as_deref(), Some(rule), "{name}: {value}");
    }
}

#[test]
fn a_misspelt_name_is_refused_with_the_one_that_was_meant() {
    let meant = |name: &str| name_problem(name).map(|rule| rule.split(": ").nth(1).unwrap_or_default().to_owned());
    for (name, known) in [
        ("wrok_mem", "work_mem"),
        ("workmem", "work_mem"),
        ("effective_cachesize", "effective_cache_size"),
        ("max_connection", "max_connections"),
    ] {
        assert_eq!(meant(name), Some(format!("did you mean {known}?")));
    }
    assert_eq!(meant("colour"), Some(String::new()));
    assert_eq!(meant(&"x".repeat(100_000)), Some(String::new()));
    assert_eq!(meant("work_mem"), None);
    assert_eq!(meant("auto_explain.log_min_duration"), None);
}

#[test]
fn what_the_operator_sets_itself_is_taken() {
    for users in ["10k", "100k", "1M", "10M", "100M"] {
        let shop = shop_of(&format!("audience: {{dailyActiveUsers: {users}}}"));
        let databases = shop.datastores.databases.iter();
        for (name, value) in databases.flat_map(|database| parameters(database, database.memory, database.storage.size))
        {
            assert_eq!(name_problem(&name), None, "{users}");
            assert_eq!(value_problem(&name, &value), None, "{users}: {name}: {value}");
        }
    }
}
