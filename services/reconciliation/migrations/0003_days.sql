-- Sums by the day on which orders were placed, in days since 1970 (UTC). A scan replaces a day as soon as it has passed it;
-- reconciliation_totals are their sums.
create table reconciliation_days (
    day integer not null,
    like reconciliation_totals including defaults,
    primary key (day, currency)
);

-- Whether the scan has ever come to its end.
alter table reconciliation_cursors add has_ended boolean not null default false;
