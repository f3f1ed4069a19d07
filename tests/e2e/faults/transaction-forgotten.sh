# A report runs and runs.
session "$(pod payments-0 primary)" postgres yearly-report 'select pg_sleep(3600)'
tell CLUE=yearly-report
