# A batch job locks the stock again and again, for three seconds each time.
session "$(pod catalog-0 primary)" catalog stocktaking \
    'do $$ begin loop lock stock_slots in exclusive mode; perform pg_sleep(3); commit; end loop; end $$'
tell CLUE=stocktaking
